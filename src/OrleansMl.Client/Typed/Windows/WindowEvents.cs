using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Serving.Events;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Windows;

/// <summary>Writes rows as the events of a model's window features, and defines the views over them.</summary>
internal sealed class WindowEvents
{
    private const string AvailableAt = WindowNames.AvailableAt;
    private const int MaxBatch = 1_000;

    /// <summary>The time that silos get to read new events. They follow the topic in the background, and a request cannot wait for a position.</summary>
    public static readonly TimeSpan Propagation = TimeSpan.FromMilliseconds(250);

    private readonly WindowPlan _plan;
    private readonly List<RowMember> _columns;

    public WindowEvents(string model, WindowPlan plan)
    {
        _plan = plan;
        var texts = plan.Windows.Select(window => window.By).Prepend(plan.Key);
        var values = plan
            .Windows.Where(window => window.Value is not null)
            .ToLookup(
                window => window.Aggregation is WindowAggregation.Distinct,
                window => window.Value!
            );

        // A key that is also aggregated stays an integer, because a key cannot be a floating-point number.
        _columns =
        [
            .. values[false]
                .Select(member =>
                    texts.Any(key => key.Name == member.Name)
                        ? member
                        : member with
                        {
                            Kind = ColumnKind.Number,
                        }
                )
                .Concat(
                    texts.Concat(values[true]).Select(each => each with { Kind = ColumnKind.Text })
                )
                .Prepend(plan.Time)
                .DistinctBy(member => member.Column)
                .OrderBy(member => member.Column, StringComparer.Ordinal),
        ];

        Name = WindowNames.OfEvents(
            model,
            plan.Key.Column,
            plan.Time.Column,
            _columns.Select(member => (member.Column, member.Kind!.Value))
        );
        Views =
        [
            .. plan
                .Windows.GroupBy(window => window.By.Column)
                .Select(Define)
                .Select(view => (WindowNames.OfView(model, view), view)),
        ];
    }

    /// <summary>The name of the topic, and of the dataset with the history.</summary>
    public string Name { get; }

    /// <summary>One view for each entity.</summary>
    public IReadOnlyList<(string Name, string Document)> Views { get; }

    public RowMember Key => _plan.Key;

    public RowMember Time => _plan.Time;

    public TimeSpan Longest => _plan.Windows.Max(window => window.Length);

    public DatasetImportOptions Import =>
        new()
        {
            ColumnKinds = _columns
                .Select(member => (member.Column, member.Kind!.Value))
                .Append((AvailableAt, ColumnKind.Date))
                .ToDictionary(),
        };

    /// <exception cref="InvalidInputException">The row has no key.</exception>
    public string KeyOf(object row, long index) =>
        Key.Get(row) is { } key && Cells.ToCategory(key) is [_, ..] text
            ? text
            : throw new InvalidInputException(
                Invariant($"{Key.Place} of row {index} is empty, but Windows needs each row's Key.")
            );

    /// <summary>Writes a row's event as a JSON object.</summary>
    public ReadOnlyMemory<byte> Write(object row)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        foreach (var column in _columns)
        {
            var value = column.Get(row);
            if (
                value is null
                || (column.Kind is ColumnKind.Number && !double.IsFinite(Cells.ToNumber(value)))
            )
                json.WriteNull(column.Column);
            else if (column.Kind is ColumnKind.Date)
                json.WriteString(column.Column, ToTime(value));
            else if (column.Kind is ColumnKind.Number)
                json.WriteNumber(column.Column, Cells.ToNumber(value));
            else if (column.Kind is ColumnKind.Integer)
                json.WriteNumber(
                    column.Column,
                    Convert.ToDecimal(value, CultureInfo.InvariantCulture)
                );
            else
                json.WriteString(column.Column, Cells.ToCategory(value));
        }

        // An event that is available just after its own time never counts for its own row, in training and in serving alike. The
        // time of publication would instead hide all events from rows that are predicted late.
        if (Time.Get(row) is { } time)
            json.WriteString(AvailableAt, ToTime(time).AddMicroseconds(1));
        else
            json.WriteNull(AvailableAt);
        json.WriteEndObject();
        json.Flush();
        return buffer.WrittenMemory;
    }

    /// <summary>Returns the events of rows that are to be predicted. A key is the ID of its event, so the topic drops a repetition.</summary>
    /// <exception cref="InvalidInputException">A row has no key or no time.</exception>
    public EventMessage[] ToMessages<TRow>(IReadOnlyList<TRow> rows)
    {
        var messages = new EventMessage[rows.Count];
        for (var i = 0; i < messages.Length; i++)
        {
            object row = rows[i] ?? throw new InvalidInputException(Invariant($"Row {i} is null."));
            if (Time.Get(row) is not { } time || ToTime(time).Year == 1)
                throw new InvalidInputException(
                    Invariant(
                        $"{Time.Place} of row {i} is not set, but Windows needs each row's Time."
                    )
                );
            messages[i] = new() { Id = Fingerprints.Of(KeyOf(row, i)), Data = Write(row) };
        }
        return messages;
    }

    /// <summary>Checks whether some of the rows may be in the windows of others.</summary>
    public bool ShareEntity<TRow>(IReadOnlyList<TRow> rows) =>
        rows.Count > 1
        && _plan.Windows.Any(window =>
            rows.DistinctBy(row => window.By.Get(row!)).Count() < rows.Count
        );

    public async Task PublishAsync(
        IClusterCalls cluster,
        EventMessage[] messages,
        CancellationToken cancellationToken
    )
    {
        foreach (var batch in messages.DistinctBy(message => message.Id).Chunk(MaxBatch))
            await cluster.PublishAsync(Name, batch, cancellationToken);
    }

    private static DateTime ToTime(object value) =>
        DateTime.UnixEpoch.AddTicks(Cells.ToMicroseconds(value) * TimeSpan.TicksPerMicrosecond);

    // A row can be in the history and in the topic, and the event's ID makes it count once.
    private string Define(IGrouping<string, Window> windows) =>
        new JsonObject
        {
            ["dataset"] = Name,
            ["topic"] = Name,
            ["keys"] = new JsonArray(windows.Key),
            ["time"] = Time.Column,
            [AvailableAt] = AvailableAt,
            ["event_id"] = new JsonArray(Key.Column),
            ["features"] = new JsonArray([.. windows.Select(Define)]),
        }.ToJsonString();

    private static JsonNode Define(Window window)
    {
        var feature = new JsonObject
        {
            ["name"] = window.Name,
            ["aggregation"] = window.Function,
            ["window"] = window.Duration,
        };
        if (window.Value is not null)
            feature["value"] = window.Value.Column;
        return feature;
    }
}
