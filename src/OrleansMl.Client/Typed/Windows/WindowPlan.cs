using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Windows;

/// <summary>The checked window features of a class.</summary>
internal sealed record WindowPlan(RowMember Key, RowMember Time, IReadOnlyList<Window> Windows)
{
    /// <returns>Null if the options have no windows.</returns>
    /// <exception cref="InvalidInputException">A window is invalid, or an option that it needs is missing.</exception>
    public static WindowPlan? Of<TRow>(
        RowMember? label,
        TrainingOptions<TRow> options,
        ColumnRoles roles
    )
    {
        if (options.Windows.Count == 0)
            return null;
        if (roles is not { Key: { } key, Time: { } time })
            throw new InvalidInputException(
                roles.Time is null
                    ? "Windows needs Time, the property that says when a row happened."
                    : "Windows needs Key, the property that identifies a row, so that each row counts once."
            );

        var ignored = options.Ignore.Select(RowType.Select).Select(each => each.Name).ToList();
        List<Window> windows = [];
        foreach (var (index, feature) in options.Windows.Index())
        {
            var option = Invariant($"Windows[{index}]");
            var window = Window.Of(option, feature, label);
            if (window.By.Name == key.Name)
                throw new InvalidInputException(
                    $"{option}.By: expected a property that several rows share, but {key.Place} is the Key."
                );
            if (window.Value?.Path.Any(step => ignored.Contains(step.Name)) is true)
                throw new InvalidInputException(
                    $"{option}.Value: expected a property that is known at prediction time, but {window.Value.Place} is in Ignore."
                );
            if (
                roles.KnownAt is { } known
                && (window.By.Name == known.Name || window.Value?.Name == known.Name)
            )
                throw new InvalidInputException(
                    $"{option}: expected a property that is known at prediction time, but {known.Place} is KnownAt."
                );
            if (windows.Exists(other => other.Name == window.Name))
                throw new InvalidInputException($"{option} repeats the window {window.Name}.");
            windows.Add(window);
        }
        return new(key, time, windows);
    }

    public WindowEvents For(string model) => new(model, this);
}
