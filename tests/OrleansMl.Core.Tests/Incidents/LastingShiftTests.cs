using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Tests.Incidents;

public sealed class LastingShiftTests
{
    private const int BlockRows = 14 * 24;

    [Theory]
    [InlineData(6)]
    [InlineData(-4)]
    public void A_shifted_hour_stays_a_fault_while_its_relations_are_weak_and_ends_with_its_repair(
        int shift
    )
    {
        var random = new Random(1);
        var detector = new IncidentDetector(
            [new("hour"), new("temperature")],
            Draw(12 * BlockRows, 0, 1)
        );
        IReadOnlyList<ColumnMemory>? memory = null;
        List<bool> found = [];

        // In the third and fourth block, the temperature hardly follows the day.
        foreach (
            var (steps, amplitude) in new[]
            {
                (0, 1),
                (shift, 1),
                (shift, 0.2),
                (shift, 0),
                (0, 1.0),
            }
        )
        {
            var findings = detector.Check(Draw(BlockRows, steps, amplitude), memory);
            memory = findings.Remember(findings.Incidents);
            found.Add(findings.Incidents.Any(incident => incident.Cause is IncidentCause.Shifted));
        }

        Assert.Equal([false, true, true, true, false], found);

        double[][] Draw(int rows, int steps, double amplitude) =>
            [
                [.. Enumerable.Range(0, rows).Select(row => (double)((row + steps + 24) % 24))],
                [
                    .. Enumerable
                        .Range(0, rows)
                        .Select(row =>
                            (amplitude * Math.Sin(Math.Tau * row / 24)) + (4 * random.NextDouble())
                        ),
                ],
            ];
    }
}
