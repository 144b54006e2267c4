using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Races;

namespace OrleansMl.Retraining.Tests.Decisions;

/// <summary>The records that a loop's decisions read. Its first table has 1,000 rows, whose mean label is 0, or which are 4% true.</summary>
/// <param name="output">The keys of the output besides its name.</param>
internal sealed class FakeLoop(string output = "type: number")
{
    public const string Model = "m";
    public const string Binary = "type: binary";
    public const string Category = "type: category";

    private static readonly ArtifactId File = ArtifactId.Of([]);

    private readonly List<int> _appended = [1_000];
    private readonly List<AliasChange> _moves = [new() { Alias = "champion", To = 1 }];
    private readonly Dictionary<int, DatasetVersionId> _learned = new() { [1] = new("table", 1) };

    public RetrainingState State { get; set; } = new() { SourceCopy = 1, Rows = 1_000 };

    public DateTimeOffset Now { get; private set; } = DateTimeOffset.UnixEpoch;

    public Race Race => new(Cycle);

    public Cycle Cycle =>
        new(
            new()
            {
                Name = Model,
                LatestVersion = _learned.Count,
                Aliases = new Dictionary<string, int> { ["champion"] = _moves[0].To!.Value },
                History = [.. _moves],
            },
            new(),
            new(),
            RetrainedTask.Of(VersionOf(_moves[0].To!.Value)),
            State
        );

    public DatasetManifest Rows =>
        new()
        {
            Id = new(RetrainingNames.Dataset(Model), _appended.Count),
            Parent = _appended.Count > 1 ? _appended.Count - 1 : null,
            Schema = [],
            Shards =
            [
                .. _appended.Select(
                    (rows, index) =>
                        new DatasetShard
                        {
                            Artifact = File,
                            Rows = rows,
                            Bytes = 1,
                            SinceVersion = index + 1,
                        }
                ),
            ],
            Splits = new(),
            Statistics =
            [
                new()
                {
                    Split = "train",
                    Rows = _appended.Sum(),
                    Columns =
                    [
                        new()
                        {
                            Column = "y",
                            Count = 1_000,
                            Mean = 0,
                            Values =
                            [
                                new() { Value = "false", Count = 960 },
                                new() { Value = "true", Count = 40 },
                            ],
                        },
                    ],
                },
            ],
            Rows = _appended.Sum(),
            Bytes = 1,
        };

    public UpdateRules Update => new(Cycle, Rows, open: null);

    public static PredictedValue Number(double number) => new() { Number = number };

    public static PredictedValue Probability(double ofTrue) =>
        new()
        {
            Label = "false",
            Probabilities = new Dictionary<string, double>
            {
                ["false"] = 1 - ofTrue,
                ["true"] = ofTrue,
            },
        };

    /// <summary>Returns a comparison's result, whose gain is significant unless a p-value is given.</summary>
    public static SliceScore Slice(
        double own,
        double against,
        double baseline = 0,
        long rows = 200,
        double pValue = 1e-9,
        string metric = "rootMeanSquareError"
    ) =>
        new()
        {
            Slice = "all",
            Rows = rows,
            DecidingMetric = metric,
            Metrics = new Dictionary<string, double> { [metric] = own },
            Against = new Dictionary<string, double> { [metric] = against },
            Baseline = new Dictionary<string, double> { [metric] = baseline },
            Gain = against - own,
            Noise = 0.01,
            PValue = pValue,
        };

    /// <summary>Returns an outcome of a prediction that is made now.</summary>
    public OutcomeRow Outcome(PredictedValue served, GroundTruth truth) =>
        new(new("id", 0, _moves[0].To!.Value, "", Now, served), truth, IsRepeated: false);

    /// <summary>Returns outcomes whose labels have a variance of 1 around a mean, and whose prediction is the same number.</summary>
    public List<OutcomeRow> Outcomes(int count, double served, double mean = 0) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(row => Outcome(Number(served), new(null, mean + (row % 2 * 2) - 1))),
        ];

    /// <param name="first">What the first version predicts; null if it may not be restored.</param>
    public void Collect(IReadOnlyList<OutcomeRow> sound, PredictedValue? first = null)
    {
        Now += TimeSpan.FromSeconds(1);
        var race = Race;
        var ofFirst = first is null
            ? null
            : race.ChooseSample(sound).ToDictionary(row => row, _ => first);
        State = State with { Race = race.Add(sound, Rows, ofFirst, Now) };
        _appended.Add(sound.Count);
        State = UpdateRules.Review(Cycle, Now);
    }

    /// <summary>Adds a version that a cycle has trained on all rows.</summary>
    public CycleVersion Train()
    {
        _learned[_learned.Count + 1] = Rows.Id;
        return new(_learned.Count, _appended.Count, "run");
    }

    public CycleVersion Promote()
    {
        var trained = Train();
        State = UpdateRules.Record(State, trained);
        MoveAlias(trained.Version);
        return trained;
    }

    /// <summary>Returns the replacement that the promotion would read.</summary>
    public Replacement Replace(ReplacementKind kind)
    {
        var trained = Train();
        State = Judge().Replace(State, kind, trained, Now);
        return State.Race.Replacement!;
    }

    public CandidateRules Judge() => new(Update, new(Model, _learned.Count + 1));

    public void MoveAlias(int version, string by = "work/promotion")
    {
        Now += TimeSpan.FromSeconds(1);
        _moves.Insert(
            0,
            new()
            {
                Alias = "champion",
                From = _moves[0].To,
                To = version,
                At = Now,
                By = by,
            }
        );
    }

    private ModelVersionSnapshot VersionOf(int number) =>
        new()
        {
            Id = new(Model, number),
            Onnx = File,
            Signature = new()
            {
                Inputs = [],
                Outputs =
                [
                    new()
                    {
                        Name = "y",
                        Datatype = "FP32",
                        Shape = [-1],
                    },
                ],
                ClassLabels =
                    output.StartsWith(Binary, StringComparison.Ordinal) ? ["false", "true"]
                    : output == Category ? ["a", "b", "c"]
                    : [],
                Task =
                    output.StartsWith(Binary, StringComparison.Ordinal) || output == Category
                        ? "classification"
                        : "regression",
            },
            Lineage = new()
            {
                Dataset = _learned[number],
                Config =
                    $"model: m\ndataset: table\nmodel_type: trees\ninput_features: all\noutput_features: [{{name: y, {output}}}]",
            },
            CreatedAt = DateTimeOffset.UnixEpoch,
        };
}
