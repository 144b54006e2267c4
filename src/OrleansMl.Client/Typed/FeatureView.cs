using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Updates.Values;

namespace OrleansMl.Client.Typed;

/// <inheritdoc cref="IFeatureView{TRow}"/>
internal sealed class FeatureView<TRow>(IClusterCalls cluster, string name) : IFeatureView<TRow>
{
    private static readonly TimeSpan RefreshPeriod = TimeSpan.FromSeconds(10);
    private static readonly Func<object, object> Copy = typeof(object)
        .GetMethod(nameof(MemberwiseClone), BindingFlags.Instance | BindingFlags.NonPublic)!
        .CreateDelegate<Func<object, object>>();

    private readonly List<RowMember> _columns = RowType.ColumnsOf(typeof(TRow));
    private volatile Definition? _definition;

    public async Task<TRow> ReadAsync(TRow row, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(row);
        var view = await GetViewAsync(cancellationToken);
        var keys = KeysOf(view, row);
        var values = await cluster.ReadFeaturesAsync(name, keys, cancellationToken);

        var copy = Copy(row);
        var isAnySet = false;
        foreach (var (qualified, text) in values)
        {
            var feature = qualified[(qualified.IndexOf(':', StringComparison.Ordinal) + 1)..];
            if (keys.ContainsKey(feature) || RowType.Find(_columns, feature) is not { } member)
                continue;

            Set(copy, member, text);
            isAnySet = true;
        }

        return isAnySet
            ? (TRow)copy
            : throw new InvalidInputException(
                $"{typeof(TRow).Name} has no property for any feature of the view '{name}': {string.Join(", ", view.Features.Select(feature => feature.Name))}."
            );
    }

    public async Task PushAsync(
        TRow row,
        string? id = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(row);
        var view = await GetViewAsync(cancellationToken);
        if (view.GetSourceTopic() is not { } topic)
            throw new InvalidInputException(
                $"Rows can be pushed only to a view of a topic, but the source of '{name}' is the {view.Source}."
            );

        // The view reads its fields by their exact names.
        if (
            view.Keys.FirstOrDefault(key => !_columns.Exists(member => member.Column == key)) is
            { } missing
        )
            throw new InvalidInputException(
                $"{typeof(TRow).Name} has no property named exactly '{missing}', which is a key of the view '{name}'. Rename it with [JsonPropertyName]."
            );

        await new Topic<TRow>(cluster, topic).PublishAsync(row, id, key: null, cancellationToken);
    }

    private static object? Parse(string text, RowMember member)
    {
        if (RowMember.IsTime(member.Type) && ValueText.ToNumber(text) is { } seconds)
            return Cells.ToTime(seconds, member.Type);
        if (member.Kind is ColumnKind.Boolean)
            return BooleanText.Read(text) ?? throw new JsonException();
        if (member.Kind is ColumnKind.Vector)
            return JsonSerializer.Deserialize(text, member.Type, RowType.Json);
        if (member.Kind is not ColumnKind.Date)
            return JsonSerializer.SerializeToElement(text).Deserialize(member.Type, RowType.Json);

        var time = DateTimeOffset.Parse(
            text,
            System.Globalization.CultureInfo.InvariantCulture,
            System.Globalization.DateTimeStyles.AssumeUniversal
        );
        return member.Type == typeof(DateTime) ? time.UtcDateTime
            : member.Type == typeof(DateOnly) ? DateOnly.FromDateTime(time.UtcDateTime)
            : (object)time;
    }

    private void Set(object row, RowMember member, string? text)
    {
        var type = (member.Member as PropertyInfo)?.PropertyType
            ?? ((FieldInfo)member.Member).FieldType;
        var lacksValue = text is null && type == member.Type && type.IsValueType;
        if (
            member.IsConverted
            && (
                lacksValue
                || member.Kind is ColumnKind.Vector
                || !member.Path.All(step => step.CanWrite)
            )
        )
            return;
        if (lacksValue)
            throw new InvalidInputException(
                $"The view '{name}' has no value for {member.Place}. Make the property nullable."
            );
        if (member.Member is PropertyInfo { CanWrite: false })
            throw new InvalidInputException(
                $"{member.Place} cannot be set to its feature. Add an 'init' accessor."
            );

        object? value;
        try
        {
            value = text is null ? null : Parse(text, member);
        }
        catch (Exception error)
            when (error is JsonException or FormatException or OverflowException)
        {
            throw new InvalidInputException(
                $"The view '{name}' has the value '{text}' for {member.Place}, which is not a {member.Type.Name}.",
                error
            );
        }

        Assign(row, member, value);
    }

    // The caller's row shares its owned objects with the copy, so they are copied too.
    private static void Assign(object row, RowMember member, object? value)
    {
        var owner =
            member.Parent is null ? row
            : member.Parent.Get(row) is { } owned ? Copy(owned)
            : value is null ? null
            : RuntimeHelpers.GetUninitializedObject(member.Owner);
        if (owner is null)
            return;

        (member.Member as PropertyInfo)?.SetValue(owner, value);
        (member.Member as FieldInfo)?.SetValue(owner, value);
        if (member.Parent is not null)
            Assign(row, member.Parent, owner);
    }

    private Dictionary<string, string> KeysOf(FeatureViewSnapshot view, object row) =>
        view.Keys.ToDictionary(
            key => key,
            key =>
                Cells.ToText(
                    (
                        RowType.Find(_columns, key)
                        ?? throw new InvalidInputException(
                            $"{typeof(TRow).Name} has no property for the key '{key}' of the view '{name}'."
                        )
                    ).Get(row) ?? ""
                )
        );

    private async ValueTask<FeatureViewSnapshot> GetViewAsync(CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        if (_definition is not { } known || time.GetElapsedTime(known.ReadAt) > RefreshPeriod)
        {
            known = new Definition(
                await cluster.GetViewAsync(name, cancellationToken),
                time.GetTimestamp()
            );
            _definition = known;
        }
        return known.View;
    }

    private sealed record Definition(FeatureViewSnapshot View, long ReadAt);
}
