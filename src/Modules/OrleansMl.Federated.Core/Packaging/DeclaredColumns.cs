using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Describes the devices' examples as a dataset without rows, so that an imported model is planned as for a training run.</summary>
internal sealed class DeclaredColumns
{
    /// <summary>The length at which an input of variable length is planned and tested.</summary>
    private const int SampleLength = 32;

    private const int MaxValues = 1 << 24;
    private const int MaxTags = 1_000;
    private const char TagSeparator = ';';
    private const int RowsPerClass = 2;

    private readonly Dictionary<
        string,
        (DatasetColumn Column, IReadOnlyList<string> Values)
    > _columns = [];
    private readonly Dictionary<string, IReadOnlyList<int>> _sampleShapes = [];
    private readonly PlanReading _reading;
    private readonly bool _hasOwnLoss;
    private readonly IReadOnlyList<string> _labels;

    /// <summary>Reads a job's declarations, and reports those that do not fit the version.</summary>
    public DeclaredColumns(ModelStart start, ModelTuning tuning, PlanReading reading)
    {
        _reading = reading;
        _hasOwnLoss = tuning.Outputs.Any(output => output.Type is FeatureType.Loss);
        Signature = start.Graph!.Signature;
        _labels = start.Graph.Labels;
        var isPair = tuning.Outputs is [{ Type: FeatureType.Reranking }];
        if (isPair)
            AddPair(tuning.Inputs);
        else if (start.Plan.Graph is null)
            AddImportedInputs(tuning.Inputs);
        foreach (
            var input in start.Plan.Inputs.Where(input =>
                !isPair && input.Transform is not ImageTransform { Mask: not null }
            )
        )
        {
            if (input.Transform is TensorTransform tensor)
                _sampleShapes[input.Column] =
                [
                    .. input.Source!.Shape.Zip(tensor.MaxShape, (length, longest) =>
                        length < 0 ? Math.Min(longest, SampleLength) : length
                    ),
                ];
            AddInput(
                input.Name,
                input.Source!,
                input.Transform is TensorTransform { IsPadValueSet: true } padded
                    ? padded.PadValue
                    : null
            );
        }

        foreach (var (i, output) in tuning.Outputs.Index())
            AddOutput(output, $"output_features[{i}]");

        // Scores without labels belong to the classes in the order in which the job lists them.
        if (_labels.Count == 0 && tuning.Outputs is [var only])
            Signature = Signature with { ClassLabels = only.Classes };
    }

    /// <summary>The version's signature, with the shapes and labels that the job adds.</summary>
    public ModelSignature Signature { get; private set; }

    /// <summary>The input features.</summary>
    public List<InputFeatureConfig> Inputs { get; } = [];

    /// <summary>The output features.</summary>
    public List<OutputFeatureConfig> Outputs { get; } = [];

    /// <summary>Returns the columns, with statistics that scale nothing and in which all classes are equally frequent.</summary>
    public DatasetManifest ToDataset()
    {
        var statistics = _columns.Values.Select(each => new ColumnStatistics
        {
            Column = each.Column.Name,
            Count = int.MaxValue,
            MaximumShape = _sampleShapes.GetValueOrDefault(each.Column.Name),
            Values =
            [
                .. each.Values.Select(value => new ValueCount
                {
                    Value = value,
                    Count = RowsPerClass,
                }),
            ],
        });
        return new DatasetManifest
        {
            // The cluster never sees the devices' examples.
            Id = new DatasetVersionId("examples", 1),
            Shards = [],
            Splits = new SplitPolicy(),
            Rows = 0,
            Bytes = 0,
            Schema = [.. _columns.Values.Select(each => each.Column)],
            Statistics =
            [
                new SplitStatistics
                {
                    Split = "train",
                    Rows = int.MaxValue,
                    Columns = [.. statistics],
                },
            ],
        };
    }

    private void AddPair(IReadOnlyList<DeclaredInput> declarations)
    {
        if (declarations.Any(input => input is not { Type: FeatureType.Text, Shape.Count: 0 }))
            _reading.ReportKey(
                "input_features",
                "reranking takes two inputs of type: text without a shape."
            );

        IEnumerable<(string Name, string? Column)> texts =
            declarations.Count > 0 ? declarations.Select(input => (input.Name, input.Column))
            : Signature.Inputs.Count == 2
                ? Signature.Inputs.Select(input => (input.Name, input.Column))
            : [(TextInput.Query, null), (TextInput.Passage, null)];
        foreach (var (name, column) in texts)
            AddInput(name, new DatasetColumn { Name = column ?? name, Kind = ColumnKind.Text });
    }

    private void AddImportedInputs(IReadOnlyList<DeclaredInput> declarations)
    {
        var tensors = Signature.Inputs.Where(input => !input.Optional).ToList();
        var declared = declarations.ToLookup(input => input.Name);
        foreach (
            var unknown in declared.Where(same =>
                same.Skip(1).Any() || !tensors.Exists(tensor => tensor.Name == same.Key)
            )
        )
            _reading.ReportKey(
                "input_features",
                $"expected each of the model's inputs ({GraphText.Names(tensors.Select(tensor => tensor.Name))}) at most once, got '{unknown.Key}'."
            );

        foreach (var tensor in tensors)
        {
            if (tensor.Columns is null || declared.Contains(tensor.Name))
            {
                var declaration = declared[tensor.Name].FirstOrDefault();
                AddInput(tensor.Name, ColumnOf(tensor, declaration), declaration?.PadValue);
                continue;
            }

            foreach (var name in tensor.Columns)
                AddInput(name, new DatasetColumn { Name = name, Kind = ColumnKind.Number });
        }
    }

    private DatasetColumn ColumnOf(TensorSignature tensor, DeclaredInput? declared)
    {
        var column = new DatasetColumn
        {
            Name = declared?.Column ?? tensor.Column ?? tensor.Name,
            Kind = tensor.Preprocessed ? tensor.Kind!.Value : ColumnKind.Vector,
        };
        if (tensor.Preprocessed)
            return
                declared is null
                || (declared.Shape.Count == 0 && declared.Type == GraphColumns.TypeOf(column))
                ? column
                : Reject(
                    $"has its own preprocessing; expected the type {(column.Kind is ColumnKind.Text ? "text" : "image")} and no shape."
                );

        if (declared?.Type is FeatureType.Text)
            return Reject(
                "takes no text; import the model with its tokenizer, or supply token IDs as a vector."
            );

        List<long> row = [.. tensor.Shape.Skip(1)];
        var given = declared?.Shape is [_, ..] sides
            ? sides.Select(side => (long)side).ToList()
            : null;
        var isImage = declared?.Type is FeatureType.Image;
        var shape = given
            ?? (
                isImage ? ImageShapeOf(row) : row.ConvertAll(side => side < 0 ? SampleLength : side)
            );
        if (isImage && shape is not [> 0, > 0, > 0])
            return Reject(
                $"has the shape {GraphText.Shape(row)}; give its images' shape as [height, width, channels]."
            );
        if (
            declared is null
                ? _hasOwnLoss && row.Contains(-1)
                : declared.Type is FeatureType.Tensor && row.Count > 0
        )
            return TensorOf(column, row, shape);
        if (!isImage && row.Count(side => side < 0) > 1)
        {
            if (
                given?.Count != row.Count
                || row.Zip(given).Any(side => side.First > 0 && side.First != side.Second)
            )
                return Reject(
                    $"has the shape {GraphText.Shape(row)}, with several variable dimensions; list it with the 'shape' of one example."
                );

            var narrowed = tensor with { Shape = [-1, .. given] };
            Signature = Signature with
            {
                Inputs =
                [
                    .. Signature.Inputs.Select(input =>
                        input.Name == tensor.Name ? narrowed : input
                    ),
                ],
            };
        }

        var values = shape.Aggregate(1.0, (product, side) => product * side);
        if (values > MaxValues)
            return Reject(
                $"has {values:N0} values per example, but at most {MaxValues:N0} are allowed."
            );

        return isImage
                ? column with
                {
                    Kind = ColumnKind.Image,
                    Shape = shape.ConvertAll(side => (int)side),
                }
            : values == 1 && !row.Contains(-1) ? column with { Kind = ColumnKind.Number }
            : column with { Shape = [(int)values] };

        DatasetColumn Reject(string problem)
        {
            _reading.ReportKey("input_features", $"the input '{tensor.Name}' {problem}");
            return column;
        }
    }

    /// <summary>Returns a column that keeps the input's variable dimensions, and is tested at a sample shape.</summary>
    private DatasetColumn TensorOf(DatasetColumn column, List<long> row, List<long> sample)
    {
        if (
            sample.Count != row.Count
            || row.Zip(sample).Any(side => side.First >= 0 && side.First != side.Second)
        )
            _reading.ReportKey(
                "input_features",
                $"the column '{column.Name}' needs the shape {GraphText.Shape(row)}, got {GraphText.Shape(sample)}."
            );

        _sampleShapes[column.Name] = sample.ConvertAll(side => (int)side);
        return column with
        {
            Kind = ColumnKind.Tensor,
            Shape = row.ConvertAll(side => (int)Math.Max(side, TensorColumns.Variable)),
        };
    }

    private static List<long> ImageShapeOf(List<long> row) =>
        row switch
        {
            [(1 or 3) and var channels, var height, var width] => [height, width, channels],
            [_, _, 1 or 3] => row,
            [var height, var width] => [height, width, 1],
            _ => [],
        };

    private void AddInput(string name, DatasetColumn column, double? padValue = null)
    {
        _columns.TryAdd(column.Name, (column, []));
        Inputs.Add(
            new InputFeatureConfig
            {
                Name = name,
                Column = column.Name,
                Type = GraphColumns.TypeOf(column)!.Value,
                Preprocessing = new TensorPreprocessing
                {
                    Missing = MissingValueKind.Mean,
                    PadValue = padValue,
                },
            }
        );
    }

    private void AddOutput(DeclaredOutput output, string path)
    {
        var type = output.Type;
        var name = output.Column ?? output.Name;
        if (TaskRegistry.Find(type) is GraphTask)
        {
            AddObjective(output, name);
            return;
        }

        IReadOnlyList<string> classes = type switch
        {
            FeatureType.Number or FeatureType.Vector => [],
            FeatureType.Binary => ["false", "true"],
            _ => output.Classes.Count > 0 ? output.Classes : _labels,
        };
        if (FindProblem(type, classes) is { } problem)
            _reading.ReportKey(path, "classes", problem);

        var kind = type switch
        {
            FeatureType.Number => ColumnKind.Number,
            FeatureType.Vector => ColumnKind.Tensor,
            FeatureType.Binary => ColumnKind.Boolean,
            not FeatureType.Tags
                when classes.All(label =>
                    long.TryParse(label, CultureInfo.InvariantCulture, out var number)
                    && $"{number}" == label
                ) => ColumnKind.Integer,
            _ => ColumnKind.Text,
        };
        var taken = Outputs
            .SelectMany(other => ModelOutputs.ReservedNames(other.Name))
            .Concat(Inputs.Select(input => input.Name));
        if (
            !_columns.TryAdd(
                name,
                (
                    new DatasetColumn
                    {
                        Name = name,
                        Kind = kind,
                        Shape = type is FeatureType.Vector ? ShapeOf(output, path) : [],
                    },
                    classes
                )
            ) || taken.Intersect(ModelOutputs.ReservedNames(output.Name)).Any()
        )
            _reading.ReportKey(
                path,
                "name",
                $"another input or output already uses the name '{output.Name}' or the column '{name}'."
            );

        Outputs.Add(
            new OutputFeatureConfig
            {
                Name = output.Name,
                Column = name,
                Type = type,
                Order = type is FeatureType.Ordinal ? classes : [],
                Loss = type switch
                {
                    FeatureType.Number or FeatureType.Vector => new NumberLoss(),
                    FeatureType.Binary or FeatureType.Tags => new BinaryLoss(),
                    _ => new CategoryLoss(),
                },
                Preprocessing =
                    type is FeatureType.Tags
                        ? new TagPreprocessing
                        {
                            Separator = $"{TagSeparator}",
                            MaxValues = MaxTags,
                        }
                        : new TargetPreprocessing { Scaling = ScalingKind.None },
            }
        );
    }

    private void AddObjective(DeclaredOutput output, string column)
    {
        if (TaskRegistry.Get(output.Type) is GraphTask { TargetKind: { } kind })
            _columns.TryAdd(column, (new DatasetColumn { Name = column, Kind = kind }, []));

        Outputs.Add(
            new OutputFeatureConfig
            {
                Name = output.Name,
                Column = column,
                Type = output.Type,
                Classes = output.Classes,
                MaskValues = output.MaskValues,
                IgnoreIndex = output.IgnoreIndex,
            }
        );
    }

    private IReadOnlyList<int> ShapeOf(DeclaredOutput output, string path)
    {
        if (output.Shape.Count > 0)
            return output.Shape;

        var served = Signature.Outputs.FirstOrDefault(tensor => tensor.Name == output.Name)
            ?? Signature.Outputs[0];
        List<int> shape = [.. served.Shape.Skip(1).Select(length => (int)length)];
        if (shape.Count == 0 || shape.Contains(TensorColumns.Variable))
            _reading.ReportKey(
                path,
                "shape",
                $"the model's output '{served.Name}' has no fixed shape; give the shape of one example's target."
            );
        return shape;
    }

    private static string? FindProblem(FeatureType type, IReadOnlyList<string> classes)
    {
        if (type is not (FeatureType.Number or FeatureType.Vector) && classes.Count < 2)
            return classes.Count == 0
                ? "the model has no class labels, and the cluster cannot see the devices' examples; list the classes."
                : "expected at least 2 classes, got 1.";
        if (
            classes.CountBy(label => label).FirstOrDefault(label => label.Value > 1).Key is
            { } repeated
        )
            return $"'{repeated}' is listed twice.";
        if (type is not FeatureType.Tags)
            return null;

        if (classes.Count > MaxTags)
            return $"expected at most {MaxTags:N0} tags, got {classes.Count:N0}.";
        return classes.FirstOrDefault(tag => !TagTexts.Has(tag, TagSeparator, tag)) is { } invalid
            ? $"expected tags without '{TagSeparator}' and without surrounding spaces, quotes or brackets, got '{invalid}'."
            : null;
    }
}
