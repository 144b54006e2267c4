using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>Decides which requests join the history of a version that has no reference rows.</summary>
public sealed class TrafficLearning(SamplePlan plan)
{
    internal const int BlockRows = 256;

    private const int MinBlocksToOutlast = 6;
    private const int OutlastingFactor = 2;

    private int Width => plan.Inputs.Count;

    public TrafficHistory Begin() =>
        new()
        {
            Layout = plan.Layout,
            Categories = [.. plan.Inputs.Select(_ => Array.Empty<int>())],
        };

    /// <summary>Takes a window that has been checked.</summary>
    /// <param name="alerts">The version's active alerts on inputs.</param>
    public (TrafficHistory History, TrafficIntake Intake) Add(
        TrafficHistory history,
        TrafficIntake intake,
        InputSample window,
        IReadOnlyList<AlertSnapshot> alerts
    )
    {
        var taken = Math.Min(BlockRows, InputSamples.CountRows(window)) * Width * sizeof(float);
        var open = new TrafficBlock
        {
            Values = (byte[])[.. intake.Open.Values.Span, .. window.Values.Span[..taken]],
            Faulty = [.. intake.Open.Faulty.Union(alerts.SelectMany(ColumnsOf))],
        };
        if (open.CountRows(Width) < BlockRows)
            return (history, intake with { Open = open });

        var next = new TrafficIntake
        {
            FaultyBlocks = alerts.Count == 0 ? 0 : intake.FaultyBlocks + 1,
        };
        if (history.Blocks.Length == 0)
            return (Admit(history, open, open.Faulty), next);
        if (intake.Waiting is { } waiting)
            history = Admit(history, waiting, [.. waiting.Faulty.Union(open.Faulty)]);
        return (history, next with { Waiting = open });
    }

    /// <summary>
    /// Checks whether the history must begin again, because what it calls a fault has lasted much longer than it. The repair of a fault in
    /// the first requests looks like a fault itself.
    /// </summary>
    public bool IsOutlasted(
        TrafficHistory history,
        TrafficIntake intake,
        IReadOnlyList<AlertSnapshot> alerts
    ) =>
        intake.FaultyBlocks >= Math.Max(MinBlocksToOutlast, OutlastingFactor * history.SoundBlocks)
        && alerts.Count > 0
        && alerts.All(alert =>
            InputAlerts.CauseOf(alert) switch
            {
                IncidentCause.MissingValues
                or IncidentCause.Placeholder
                or IncidentCause.Stuck
                or IncidentCause.Zeros => false,
                IncidentCause.Jump or IncidentCause.NewCategories or IncidentCause.LostRelation =>
                    true,

                // A summary of the training data has vouched for the first requests.
                _ => history.SoundBlocks < TrafficReference.MatureBlocks
                    && ColumnsOf(alert).All(column => plan.Inputs[column].Summary is null),
            }
        );

    private IEnumerable<int> ColumnsOf(AlertSnapshot alert) =>
        Enumerable
            .Range(0, Width)
            .Where(column => alert.Inputs?.Contains(plan.Inputs[column].Tensor.Name) is true);

    private TrafficHistory Admit(TrafficHistory history, TrafficBlock block, int[] faulty)
    {
        if (faulty.Length > 0 && history.CountJoined() >= TrafficReference.MatureBlocks)
            return history;

        // One broken input must not keep the others from getting a history, so it gets values that were sound.
        var sound = faulty.Length == 0 ? null : TrafficReference.Of(plan, history)?.Values;
        var random = new SplitMix64((ulong)history.CountJoined());
        var columns = new double[Width][];
        int[][] categories = [.. history.Categories];
        foreach (var (column, input) in plan.Inputs.Index())
        {
            var values = block.ReadColumn(column, Width);
            if (sound?[column] is { } earlier && faulty.Contains(column))
                values = Array.ConvertAll(values, _ =>
                    earlier[random.Next() % (ulong)earlier.Length]
                );
            if (input.Sampled.IsCategory)
            {
                var frequent = categories[column] = CategorySlots.Extend(
                    categories[column],
                    values
                );
                var slots = new CategorySlots(input, frequent);
                values = Array.ConvertAll(values, hash => slots.Anonymize(hash, frequent));
            }
            columns[column] = values;
        }

        history = history.Add(columns) with
        {
            Categories = categories,
            SoundBlocks = history.SoundBlocks + (faulty.Length == 0 ? 1 : 0),
        };
        return
            history.CountJoined()
                is TrafficReference.MatureBlocks
                    or (2 * TrafficReference.MatureBlocks)
            ? DropEarlyFaults(history)
            : history;
    }

    /// <summary>Checks the older half against the newer one. Nothing could tell that it was broken when it arrived.</summary>
    private TrafficHistory DropEarlyFaults(TrafficHistory history)
    {
        var half = history.Blocks.Length / 2;
        var newer = TrafficReference.Of(plan, history with { Blocks = history.Blocks[half..] })!;
        var (detector, _) = newer.Build();
        return history with
        {
            Blocks = [.. history.Blocks[..half].Where(IsSound), .. history.Blocks[half..]],
        };

        bool IsSound(TrafficBlock block) =>
            !detector
                .Check(
                    newer.ToCodes([
                        .. plan.Inputs.Select((_, column) => block.ReadColumn(column, Width)),
                    ]),
                    memory: null
                )
                .Incidents.Any(incident => incident is { IsCertain: true, MayBeSeason: false });
    }
}
