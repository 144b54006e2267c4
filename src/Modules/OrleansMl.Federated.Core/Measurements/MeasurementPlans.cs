using System.Numerics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Values;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Decides what devices count in evaluation and statistics rounds.</summary>
public static class MeasurementPlans
{
    public const string Evaluation = "evaluation";
    public const string Statistics = "statistics";

    /// <summary>The limit on a statistics round's sums, which are stored with the job.</summary>
    public const int MaxStatisticsLength = 20_000;

    private const int MaxClasses = 200;
    private const int ExampleLimit = 10_000;
    private const int PrivateExampleLimit = 20;
    private const int ColumnBins = 200;
    private const int PrivateColumnBins = 20;
    private const int ScoreBins = 2_048;
    private const int PrivateScoreBins = 32;
    private const int MaxLogLoss = 36;
    private const int PrivateMaxLogLoss = 8;

    /// <summary>Returns the example limit for a job that sets none. Privacy noise grows in proportion to it.</summary>
    public static int DefaultMaxExamples(PrivacySpec? privacy) =>
        privacy is null ? ExampleLimit : PrivateExampleLimit;

    /// <summary>Returns <see cref="Evaluation"/>, <see cref="Statistics"/>, or null for a training round.</summary>
    public static string? NameOf(DeviceMeasurement? measurement) =>
        measurement switch
        {
            null => null,
            { Scoring: null } => Statistics,
            _ => Evaluation,
        };

    /// <summary>Returns the declared columns, each number's <see cref="NestedRanges"/>, and without privacy the devices' indicators.</summary>
    public static DeviceMeasurement ForStatistics(FederatedSpec spec)
    {
        var declared = ForDeclaredColumns(spec);
        var numbers = declared.Columns!.Count(column => column.Min is not null);
        var inner = declared
            .Columns!.Where(
                (column, i) =>
                    column.Min is not null
                    && (spec.Model.Features is not null || spec.Statistics!.Columns[i].Bins is null)
            )
            .SelectMany(column => NestedRanges.Of(column, numbers, spec.Privacy is not null));
        var plan = Append(declared, [.. inner]);
        if (spec.Privacy is not null)
            return plan;

        // The indicators take the bins of a column that no example has. A device that does not know them leaves them at 0.
        var unused = new StatisticsColumn
        {
            Name = "oml.indicators",
            Min = 0,
            Max = 1,
            Bins = plan.Length,
        };
        return Append(plan, [unused]) with { Indicators = plan.Length };
    }

    /// <summary>Returns a plan that counts each column once, as it was declared.</summary>
    public static DeviceMeasurement ForDeclaredColumns(FederatedSpec spec)
    {
        var statistics = spec.Statistics!;
        var empty = new DeviceMeasurement
        {
            Length = MeasurementLayout.Header,
            MaxExamples = statistics.MaxExamples ?? DefaultMaxExamples(spec.Privacy),
        };
        return Append(
            empty,
            [
                .. statistics.Columns.Select(column =>
                    column with
                    {
                        Bins = column.Min is null
                            ? null
                            : column.Bins
                                ?? (spec.Privacy is null ? ColumnBins : PrivateColumnBins),
                        Values = [.. column.Values.Select(Normalize)],
                    }
                ),
            ]
        );
    }

    /// <param name="scoring">The result of <see cref="FindScoring"/>.</param>
    public static DeviceMeasurement ForEvaluation(FederatedSpec spec, DeviceScoring scoring) =>
        new()
        {
            Length =
                MeasurementLayout.Header
                + (
                    scoring.Compared is null
                        ? MeasurementLayout.LengthOf(scoring)
                        : (2 * MeasurementLayout.LengthOf(scoring)) + 1
                ),
            MaxExamples = spec.Evaluation!.MaxExamples,
            Scoring = scoring,
        };

    /// <summary>Connects a model's output to its target.</summary>
    /// <exception cref="InvalidInputException">Devices cannot score the model.</exception>
    public static DeviceScoring FindScoring(
        FederatedSpec spec,
        DeviceManifest manifest,
        ModelSignature signature
    )
    {
        if (manifest.Targets is not [{ Shape: null, Datatype: null or "FP64" } target])
            throw Unsupported("it does not predict exactly one class or number");

        if (target.Classes is not { } classes)
            return ScoreNumber(spec.Evaluation!, signature);
        if (classes.Count > MaxClasses)
            throw Unsupported($"it has {classes.Count:N0} classes, and the limit is {MaxClasses}");

        // Noise swamps narrow bins, and grows with the loss that one example can have.
        return new DeviceScoring
        {
            Output = ModelOutputs.FindProbabilities(signature)?.Name
                ?? throw Unsupported("it returns no probabilities"),
            Classes = classes,
            Positive = classes[0] == signature.PositiveClass ? 0 : 1,
            Threshold = signature
                .Outputs.Select(output => output.Threshold)
                .FirstOrDefault(each => each is not null) switch
            {
                null => 0.5,
                { PositiveIndex: 1 } threshold => threshold.Value,
                var threshold => 1 - threshold.Value,
            },
            Bins =
                classes.Count > 2 ? 0
                : spec.Privacy is null ? ScoreBins
                : PrivateScoreBins,
            Max = spec.Privacy is null ? MaxLogLoss : PrivateMaxLogLoss,
        };
    }

    /// <summary>Returns the ring in which counts of up to the example limit are summed exactly.</summary>
    public static SecureSpec RingOf(DeviceMeasurement measurement, SecureSpec? secure) =>
        (secure ?? new()) with
        {
            RingBits = 64,
            Levels = 1 << 30,
            ValueRange = BitOperations.RoundUpToPowerOf2((uint)measurement.MaxExamples),
        };

    /// <summary>Returns a category as devices spell it.</summary>
    internal static string Normalize(string value) => ValueText.Normalize(value);

    private static DeviceMeasurement Append(DeviceMeasurement plan, StatisticsColumn[] columns) =>
        plan with
        {
            Length = plan.Length + columns.Sum(MeasurementLayout.LengthOf),
            Columns = [.. plan.Columns ?? [], .. columns],
        };

    private static DeviceScoring ScoreNumber(
        FederatedEvaluationSpec evaluation,
        ModelSignature signature
    )
    {
        if (signature.Outputs.Where(each => !each.Auxiliary).ToList() is not [var output])
            throw Unsupported("it returns several numbers for its target");
        if (evaluation is not { TargetMin: { } min, TargetMax: { } max })
            throw new InvalidInputException(
                "evaluation.target_min: the model predicts a number, so expected its range in target_min and target_max, got none. Devices scale their errors by that range."
            );

        return new DeviceScoring
        {
            Output = output.Name,
            Classes = [],
            Min = min,
            Max = max,
        };
    }

    private static InvalidInputException Unsupported(string reason) =>
        new(
            $"evaluation.source: devices cannot evaluate this model, because {reason}. Use evaluation.dataset, or evaluation.devices_every for the devices' mean loss."
        );
}
