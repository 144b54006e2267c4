using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>The dataset of a training, and the role that each column and split plays in it.</summary>
internal sealed class CheckedData
{
    private const byte Validation = 1;
    private const byte Test = 2;
    private const int MaxSampleRows = 20_000;
    private const int MinSampleRows = 1_000;
    private const int MaxSampleCells = 2_000_000;

    /// <summary>A free text takes about as much time and memory as this many numbers.</summary>
    private const int CellsPerText = 50;

    private readonly IDatasetReader _reader;
    private readonly TrainingJob _job;
    private readonly Dictionary<string, DatasetColumn> _schema;
    private readonly HashSet<string> _freeTexts;
    private readonly HashSet<string> _tagLists;
    private readonly byte _heldOut;
    private readonly int? _since;

    public CheckedData(IDatasetReader reader, TrainingJob job, TrainingPlan plan, Action pulse)
    {
        _reader = reader;
        _job = job;
        _since = plan.Update is null ? null : plan.Continuation!.Since;
        Pulse = pulse;
        _schema = job.Dataset.Schema.ToDictionary(column => column.Name);

        var inputs = plan
            .Model.Inputs.Concat(plan.Members.SelectMany(member => member.Plan.Model.Inputs))
            .ToList();
        Inputs = [.. inputs.Select(input => input.Column).Distinct().Select(Column)];
        _freeTexts =
        [
            .. inputs
                .Where(input =>
                    input.Transform
                        is TextTransform
                            or TagsTransform
                            or TokenTransform
                            or VectorTransform { Encoder.Type: FeatureType.Text }
                )
                .Select(input => input.Column),
        ];
        _tagLists =
        [
            .. inputs
                .Where(input => input.Transform is TagsTransform)
                .Select(input => input.Column),
        ];
        Targets =
        [
            .. plan
                .Model.Heads.Where(head => head.HasTarget() && head.Shape.Count == 0)
                .DistinctBy(head => head.Column),
        ];

        Group = Find(plan.CrossValidation?.Group ?? job.Dataset.Splits.Group);
        SplitTime = Find(plan.CrossValidation?.Time ?? job.Dataset.Splits.Time);
        var config = StoredConfigs.Find(job.Config);
        RowTime = Find(config?.Time) ?? SplitTime;
        KnownAt = config?.Outcomes?.KnownAt;
        TrustsSplit = config is { TrustSplit: true };

        // Cross-validation trains on the validation rows too.
        var hasTestRows = job.Dataset.Statistics.Any(split =>
            split is { Split: "test", Rows: > 0 }
        );
        _heldOut = hasTestRows || plan.CrossValidation is not null ? Test : Validation;
    }

    /// <summary>Called between batches and between columns; throws to stop the checks.</summary>
    public Action Pulse { get; }

    public IReadOnlyList<DatasetColumn> Inputs { get; }

    /// <summary>One output for each predicted column.</summary>
    public IReadOnlyList<HeadPlan> Targets { get; }

    /// <summary>The column whose values stay on one side of every split.</summary>
    public DatasetColumn? Group { get; }

    /// <summary>The column by which later rows validate earlier ones.</summary>
    public DatasetColumn? SplitTime { get; }

    /// <summary>The column by which feature views were joined.</summary>
    public DatasetColumn? RowTime { get; }

    /// <summary>The column that says when each label was known; null if none is named.</summary>
    public string? KnownAt { get; }

    /// <inheritdoc cref="TrainingConfig.TrustSplit"/>
    public bool TrustsSplit { get; }

    public string HeldOutSplit => _heldOut == Test ? "test" : "validation";

    /// <summary>Whether a row is one of those that the model's reported score comes from.</summary>
    public bool IsHeldOut(byte split) => split == _heldOut;

    public bool IsFreeText(DatasetColumn column) => _freeTexts.Contains(column.Name);

    /// <summary>Whether a column holds sentences, whose words are supposed to reveal the target.</summary>
    public bool IsProse(DatasetColumn column) =>
        IsFreeText(column) && !_tagLists.Contains(column.Name);

    public DatasetColumn Column(string name) => _schema[name];

    public DatasetColumn? Find(string? name) =>
        name is null ? null : _schema.GetValueOrDefault(name);

    /// <summary>Returns how many rows a sample may have: fewer for wide tables and for many targets.</summary>
    public int SampleRows(IEnumerable<DatasetColumn> columns)
    {
        var cells = columns.Sum(column => IsFreeText(column) ? CellsPerText : 1) * Targets.Count;
        return Math.Clamp(MaxSampleCells / Math.Max(1, cells), MinSampleRows, MaxSampleRows);
    }

    /// <summary>Streams some columns of all rows, or of the new rows of an update.</summary>
    public IEnumerable<DatasetBatch> Read(IEnumerable<DatasetColumn> columns)
    {
        string[] names = [.. columns.Select(column => column.Name)];
        foreach (var batch in _job.ReadRowsSince(_reader, names, _since))
        {
            Pulse();
            yield return batch;
        }
    }
}
