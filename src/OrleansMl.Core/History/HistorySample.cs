using OrleansMl.Contracts.History;

namespace OrleansMl.Core.History;

/// <summary>What was measured of a subject between two times.</summary>
/// <param name="Scope">The subject's kind.</param>
/// <param name="Name">The subject's name.</param>
/// <param name="From">The start.</param>
/// <param name="To">The end.</param>
/// <param name="Values">The measurements.</param>
public sealed record HistorySample(
    HistoryScope Scope,
    string Name,
    DateTimeOffset From,
    DateTimeOffset To,
    HistoryValues Values
)
{
    /// <summary>When the subject was last seen. If the subject of this name was created later, the sample is of a deleted one.</summary>
    public DateTimeOffset SeenAt { get; init; } = To;

    /// <summary>Converts the sample to rows of every range, omitting steps that are no longer kept.</summary>
    public IEnumerable<HistoryRow> ToRows(long generation, DateTimeOffset now)
    {
        var subject = new HistorySubject(Scope, Name, generation);
        foreach (var resolution in HistoryResolution.All)
        {
            foreach (var (step, fraction) in Divide(resolution))
            {
                if (step < resolution.FirstStep(now))
                    continue;

                var values = new HistoryValues();
                values.Add(Values, fraction);
                yield return new HistoryRow(subject, resolution.Range, step, To, values.ToBytes());
            }
        }
    }

    private IEnumerable<(long Step, double Fraction)> Divide(HistoryResolution resolution)
    {
        // Silos sample at the steps' boundaries, give or take a timer's delay. Dividing their samples would yield fractions of requests.
        if (Scope != HistoryScope.Inputs)
        {
            yield return (resolution.StepOf(From + ((To - From) / 2)), 1);
            yield break;
        }

        // A monitoring window can span many steps.
        for (var step = resolution.StepOf(From); resolution.StartOf(step) < To; step++)
        {
            var start = Math.Max(From.UtcTicks, resolution.StartOf(step).UtcTicks);
            var end = Math.Min(To.UtcTicks, resolution.StartOf(step + 1).UtcTicks);
            yield return (step, (double)(end - start) / (To - From).Ticks);
        }
    }
}
