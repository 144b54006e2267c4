using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Ranges;

/// <summary>Reads rows and keys of a partition on which two versions can be compared.</summary>
/// <param name="Position">The position of the next event to learn.</param>
internal sealed record RangeProbe(
    ConsumerGroupSnapshot Group,
    int Partition,
    long Position,
    RangeServices Services
)
{
    /// <summary>The position of a generated row, which has no actual value.</summary>
    public const long Generated = -1;

    /// <summary>Reads up to <paramref name="count"/> learned and as many waiting events, in order. Samples stand in for expired events.</summary>
    /// <param name="held">If keys have no samples, rows are generated for this version.</param>
    public async Task<(List<LoggedEvent> Rows, Dictionary<string, KeyState> Keys)> ReadAsync(
        int count,
        RangeState state,
        LearnerBinding? held,
        CancellationToken cancellationToken
    )
    {
        var retained = await Services.Store.PeekEventsAsync(
            Group.Topic,
            Partition,
            Math.Max(state.Start, Position - count),
            2 * count,
            cancellationToken
        );
        var events = retained.Where(EventKeys.IsData).ToList();
        var named = events
            .Select(logged =>
                EventKeys.Find(logged.Message.Data.Span, Group.Learner!.Online.PerKey)
            )
            .OfType<string>()
            .Where(key => !key.Contains('\0', StringComparison.Ordinal))
            .ToHashSet();
        var stored = await Services.Store.PeekKeysAsync(
            GroupLeases.IdOf(Group),
            Partition,
            named,
            Math.Max(1, count - named.Count),
            cancellationToken
        );
        var keys = stored.ToDictionary(each => each.Key, each => KeyState.Read(each.Value));
        foreach (var key in keys.Values)
            state.Repair(key);

        var sampled = keys
            .Values.SelectMany(key => key.Samples)
            .Select(sample => EventBatch.ToEvent(sample.Row, sample.Position));
        var all = events
            .UnionBy(sampled, row => row.Position)
            .Where(row => row.Position >= state.History!.SamplesFrom)
            .OrderBy(row => row.Position)
            .ToLookup(row => row.Position < Position);
        List<LoggedEvent> rows = [.. all[true].TakeLast(count), .. all[false]];
        if (
            rows.Count < count
            && held is not null
            && keys.Values.Any(key => key.Samples.Count == 0)
        )
            rows.InsertRange(0, Generate(count - rows.Count, [.. keys.Keys], state.Effects!, held));
        return (rows, keys);
    }

    // Inputs that are neither numeric terms nor listed categories are left out, so the version rejects these rows if it has any.
    private static IEnumerable<LoggedEvent> Generate(
        int count,
        string[] keys,
        MixedEffects effects,
        LearnerBinding held
    )
    {
        var random = new Random(count);
        var keyField = held.Reader.KeyField;
        var inputs = held.Model!.Signature.Inputs.Where(input =>
                input.Feature is null && !KeyFields.Include(keyField, input.Column ?? input.Name)
            )
            .ToList();
        for (var i = 0; i < count; i++)
        {
            var row = KeyFields
                .Split(keyField, keys[i % keys.Length])
                .ToDictionary(part => part.Field, object (part) => part.Value);
            foreach (var input in inputs)
            {
                var name = input.Column ?? input.Name;
                var values = held
                    .Model.Terms.FindNumbers(input.Name)
                    ?.Select(term => Draw(term, input.Datatype))
                    .ToArray();
                if (input.Values.Count > 0)
                    row[name] = input.Values[random.Next(input.Values.Count)];
                else if (values is not null && input.Columns is null)
                    row[name] = values is [var only] ? only : values;
                foreach (var (column, value) in (input.Columns ?? []).Zip(values ?? []))
                    row[column] = value;
            }
            yield return EventBatch.ToEvent(JsonSerializer.SerializeToUtf8Bytes(row), Generated);
        }

        // Uniform, with the term's mean and variance.
        object Draw(int term, string datatype)
        {
            if (datatype == "BOOL")
                return random.NextDouble() < effects.Means[term];

            var value =
                effects.Means[term]
                + (Math.Sqrt(12 * effects.Variances[term]) * (random.NextDouble() - 0.5));
            return datatype.StartsWith("FP", StringComparison.Ordinal) ? value : Math.Round(value);
        }
    }
}
