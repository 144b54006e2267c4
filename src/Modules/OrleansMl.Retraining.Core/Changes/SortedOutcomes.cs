using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Changes;

namespace OrleansMl.Retraining.Core.Changes;

/// <summary>Divides stored predictions by what their versions have in common with the champion, and gives their inputs its names.</summary>
public sealed class SortedOutcomes
{
    // Escaped letters would hide a value from an erasure's search.
    private static readonly JsonSerializerOptions Unescaped = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly List<OutcomeRow> _earlier = [];
    private readonly List<OutcomeRow> _ofOtherLabels = [];

    /// <param name="columns">The names of the dataset's columns.</param>
    public SortedOutcomes(
        IReadOnlyList<OutcomeRow> outcomes,
        Cycle cycle,
        ColumnHistory history,
        IEnumerable<string> columns
    )
    {
        var schema = cycle.State.Schema;
        var renames = schema.FindRenames(schema.Renamed.Keys.Union(schema.Renamed.Values), columns);
        var lacking = outcomes
            .Select(row => row.Prediction.Version)
            .Distinct()
            .Where(version => history.Predicts(version, cycle.Champion.Label))
            .ToDictionary(
                version => version,
                version => history.FindLacking(version, cycle.Champion)
            );

        List<OutcomeRow> current = [];
        foreach (var row in outcomes)
        {
            if (!lacking.TryGetValue(row.Prediction.Version, out var inputs))
            {
                _ofOtherLabels.Add(row);
                continue;
            }

            // A column may have been stored before it became an input.
            var renamed = Rename(row, renames);
            if (inputs.Count == 0 || inputs.All(Read(renamed).ContainsKey))
                current.Add(renamed);
            else
                _earlier.Add(renamed with { IsEarlier = true });
        }

        Current = current;
        Lacking = [.. lacking.Values.SelectMany(inputs => inputs).Distinct()];
    }

    /// <summary>Those that were served with all of the champion's inputs.</summary>
    public IReadOnlyList<OutcomeRow> Current { get; }

    /// <summary>Those that were served before the model gained an input.</summary>
    public IReadOnlyList<OutcomeRow> Earlier => _earlier;

    /// <summary>The inputs that the versions of <see cref="Earlier"/> lack.</summary>
    public IReadOnlyList<string> Lacking { get; }

    /// <summary>Those that are about another label. They become rows only if the model returns to it.</summary>
    public IReadOnlyList<OutcomeRow> OfOtherLabels => _ofOtherLabels;

    /// <summary>Fills in the lacking inputs that a table has. Returns how many rows with an outcome still lack one.</summary>
    public int Complete(TableCells table)
    {
        var incomplete = 0;
        for (var i = 0; i < _earlier.Count; i++)
        {
            var row = _earlier[i];
            var inputs = Read(row);
            foreach (var column in Lacking)
            {
                if (table.Find(row.Prediction.Key, column) is { } cell)
                    inputs.TryAdd(column, cell);
            }

            _earlier[i] = Write(row, inputs);
            if (row.Truth is not null && !Lacking.All(inputs.ContainsKey))
                incomplete++;
        }

        return incomplete;
    }

    private static OutcomeRow Rename(OutcomeRow row, IReadOnlyDictionary<string, string> renames)
    {
        if (renames.Count == 0)
            return row;

        var inputs = Read(row);
        foreach (var (from, to) in renames)
        {
            if (inputs.Remove(from, out var cell))
                inputs.TryAdd(to, cell);
        }

        return Write(row, inputs);
    }

    private static JsonObject Read(OutcomeRow row) =>
        JsonNode.Parse(row.Prediction.Inputs!)!.AsObject();

    private static OutcomeRow Write(OutcomeRow row, JsonObject inputs) =>
        row with
        {
            Prediction = row.Prediction with { Inputs = inputs.ToJsonString(Unescaped) },
        };
}
