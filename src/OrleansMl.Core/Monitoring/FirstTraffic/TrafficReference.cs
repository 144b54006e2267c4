using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>What a history of requests teaches the incident detector, and which of its findings so short a history supports. Immutable.</summary>
public sealed class TrafficReference
{
    /// <summary>From this many blocks on, a history shows how much its inputs normally vary.</summary>
    internal const int MatureBlocks = 8;

    private const int BlocksForGaps = 2;

    // Among n blocks, each new one has a chance of 1 in n to set a record.
    private const int BlocksForRecords = 48;
    private const int ProbeRows = 512;

    private readonly SamplePlan _plan;
    private readonly CategorySlots?[] _slots;

    private TrafficReference(SamplePlan plan, TrafficHistory history, double[][] values)
    {
        _plan = plan;
        History = history;
        Values = values;
        _slots =
        [
            .. plan.Inputs.Select(
                (input, column) =>
                    input.Sampled.IsCategory
                        ? new CategorySlots(input, history.Categories[column])
                        : null
            ),
        ];
    }

    public TrafficHistory History { get; }

    /// <summary>The values of each input, with categories as hashes.</summary>
    internal double[][] Values { get; }

    /// <summary>Returns null while there is nothing to compare with.</summary>
    public static TrafficReference? Of(SamplePlan plan, TrafficHistory history)
    {
        // A summary knows the ranges of all seasons, but nothing of time or of the relations between inputs.
        var summary = history.CountJoined() < MatureBlocks ? SummaryRows.Of(plan) : null;
        return summary is null && history.Blocks.Length == 0
            ? null
            : new(
                plan,
                history,
                [
                    .. plan.Inputs.Select(
                        (_, column) =>
                            (double[])[.. summary?[column] ?? [], .. Read(history, column)]
                    ),
                ]
            );
    }

    /// <summary>Returns the detector, and the rows on which effects are estimated if they hold all inputs of the model.</summary>
    public (IncidentDetector Detector, EffectProbe? Probe) Build()
    {
        var codes = ToCodes(Values);
        var detector = new IncidentDetector([.. _plan.Inputs.Select(input => input.Sampled)], codes)
        {
            // A longer block would mix windows that lie far apart, and look more varied than any live one.
            MaxBlockRows = TrafficLearning.BlockRows,
        };
        if (!_plan.CoversAllInputs)
            return (detector, null);

        var count = codes[0].Length;
        var size = Math.Min(count, ProbeRows);
        var spread = Array.ConvertAll(codes, column =>
            Enumerable.Range(0, size).Select(i => column[i * count / size]).ToArray()
        );
        return (
            detector,
            new EffectProbe(
                _plan,
                [.. _plan.Inputs.Select(input => input.Column)],
                [.. _plan.Inputs.Zip(spread, Decode)],
                spread
            )
        );
    }

    /// <summary>Returns sampled values as the detector takes them.</summary>
    public double[][] ToCodes(double[][] block) =>
        [
            .. block.Zip(_slots, (values, slots) =>
                slots is null ? values : Array.ConvertAll(values, slots.ToCode)
            ),
        ];

    /// <summary>Checks whether the history is long enough to call a finding a fault.</summary>
    public bool Supports(Incident fault) =>
        History.CountJoined()
        >= fault switch
        {
            { Cause: IncidentCause.Stuck, IsCertain: true } => BlocksForGaps,

            // A season moves a temperature as far from a summary's mean as another scale does.
            { Cause: IncidentCause.UnitChange, IsCertain: true, MayBeSeason: false }
                when ColumnNameHints.IsTemperature(_plan.Inputs[fault.Columns[0]].Column.Name) => 1,
            { IsCertain: true, MayBeSeason: false } => 0,
            { Cause: IncidentCause.MissingValues or IncidentCause.Zeros } => BlocksForGaps,
            { Cause: IncidentCause.Jump or IncidentCause.NewCategories }
            or { Cause: IncidentCause.UnitChange, IsCertain: false } => BlocksForRecords,
            _ => MatureBlocks,
        };

    /// <summary>Checks whether a fault can be applied to the probe, which lacks the names of categories that the model does not list.</summary>
    public bool CanReplay(Incident fault) =>
        fault.Columns.All(column =>
            _plan.Inputs[column] is { Sampled.IsCategory: false } or { Tensor.Values.Count: > 0 }
        );

    private static double[] Read(TrafficHistory history, int column)
    {
        var blocks = Array.ConvertAll(history.Blocks, block =>
            block.ReadColumn(column, history.Categories.Length)
        );
        double[] values = [.. blocks.SelectMany(block => block)];

        // A window's rows are in random order, which would hide that an order number or a year only ever rises.
        if (
            blocks.Length > 2
            && blocks.Zip(blocks.Skip(1)).All(pair => pair.First.Max() <= pair.Second.Min())
        )
            Array.Sort(values);
        return values;
    }

    private static ColumnBatch Decode(SampledInput input, double[] codes) =>
        input.Column.Kind switch
        {
            ColumnKind.Text => new()
            {
                Texts = Array.ConvertAll(codes, code =>
                    double.IsNaN(code)
                        ? null
                        : input.Sampled.Categories.ElementAtOrDefault((int)code)
                            ?? EffectProbe.UnknownCategory
                ),
            },
            ColumnKind.Date => new()
            {
                Integers = new long[codes.Length],
                Missing = Array.ConvertAll(codes, double.IsNaN),
            },
            _ => new() { Numbers = codes },
        };
}
