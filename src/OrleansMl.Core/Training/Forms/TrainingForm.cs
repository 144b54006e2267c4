using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Forms;

/// <summary>
/// A few choices about a dataset, which amount to a training configuration or a search definition. The values are written as they
/// are, so that the document's own parser reports what is wrong with them.
/// </summary>
public sealed record TrainingForm
{
    private const string HiddenLayers = "combiner.hidden";

    private static readonly ScalarNode True = new(1, 1, "true", Quoted: false);

    /// <summary>The dataset version, to which the document is pinned.</summary>
    public required DatasetManifest Dataset { get; init; }

    /// <summary>The column to predict; null if none has been chosen yet.</summary>
    public string? Target { get; init; }

    /// <summary>The output's type, such as <c>number</c>; null infers it from the column. A search always infers it.</summary>
    public string? TargetType { get; init; }

    /// <summary>The columns that are not to be inputs.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>The kind of model.</summary>
    public FormModelType Type { get; init; }

    /// <summary>The values of <see cref="FormSetting"/> fields, by name. Those of other model types have no effect.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The number of cross-validation folds; null evaluates on the dataset's held-out splits. A search chooses its own.</summary>
    public string? Folds { get; init; }

    /// <summary>The model's name; null derives one from the dataset and the target.</summary>
    public string? Model { get; init; }

    /// <summary>The encoders of the image-file and free-text inputs: at most one for each.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>Returns the kind of model that suits the inputs. Trees do poorly on n-grams and on embeddings.</summary>
    public FormModelType SuggestType()
    {
        var types = ListColumns()
            .Where(column => !Excluded.Contains(column.Name))
            .Select(column => column.Type)
            .ToList();
        if (
            types.Contains(FeatureType.Image)
            && Encoders.All(file => file.InputType() is not FeatureType.Image)
        )
            return FormModelType.Network;
        return types.Contains(FeatureType.Image) || types.Contains(FeatureType.Text)
            ? FormModelType.Linear
            : FormModelType.Trees;
    }

    /// <summary>Returns the columns other than the target, in the dataset's order.</summary>
    public IReadOnlyList<FormColumn> ListColumns()
    {
        var statistics = Dataset
            .Statistics.FirstOrDefault(split => split.Split == "train")
            ?.Columns.ToDictionary(column => column.Column);
        var columns = Dataset.Schema.ToDictionary(column => column.Name);
        return
        [
            .. ColumnChooser.Suggest(Dataset, Target is null ? [] : [Target], []).Select(Describe),
        ];

        FormColumn Describe(ColumnChoice choice)
        {
            return new(
                choice.Column,
                choice.Type,
                choice.Type is null
                    ? choice.Reason
                    : ColumnSummary.Of(
                        columns[choice.Column],
                        statistics?.GetValueOrDefault(choice.Column)
                    )
            );
        }
    }

    /// <summary>Returns the name under which the model is registered.</summary>
    /// <exception cref="InvalidInputException">The target is missing or cannot be predicted.</exception>
    public string GetModelName() =>
        Model ?? TrainingTemplate.ModelName(Dataset.Id.Name, ChooseTarget().Name);

    /// <summary>Returns the YAML: a search definition for <see cref="FormModelType.AutoMl"/>, otherwise a training configuration.</summary>
    /// <exception cref="InvalidInputException">The target is missing or cannot be predicted.</exception>
    public string ToYaml()
    {
        var target = ChooseTarget();
        DocumentNode root = new MappingNode(1, 1, []);
        Put("model", Text(GetModelName()));
        Put("dataset", Text($"{Dataset.Id}"));

        string[] excluded =
        [
            .. Excluded
                .Union(new[] { Dataset.Splits.Group }.OfType<string>())
                .Where(column => column != Target),
        ];
        if (Type is FormModelType.AutoMl)
        {
            Put("targets", List([Text(target.Column)]));
            if (excluded.Length > 0)
                Put("except", List(excluded.Select(Text)));
            if (Encoders.Count > 0)
                Put("encoders", WriteEncoders());
        }
        else
        {
            Put("input_features", WriteInputs(excluded));
            Put("output_features", List([WriteOutput(target)]));
            if (Folds is not null)
                Put("cross_validation", Value(Folds));
        }

        if (Type is FormModelType.Trees)
            Put("model_type", Text("trees"));
        if (Type is FormModelType.Linear)
            Put("trainer.optimizer.type", Text("newton"));
        if (Type is FormModelType.Network)
            Put("combiner.type", Text("concat"));

        foreach (var setting in FormSetting.All.Where(setting => setting.Type == Type))
        {
            var value = Settings.GetValueOrDefault(setting.Name);
            // Without hidden layers, the network would be a linear model.
            if (setting.Key == HiddenLayers)
                Put(
                    setting.Key,
                    List(
                        (value ?? setting.Default)
                            .Split([',', ' ', '[', ']'], StringSplitOptions.RemoveEmptyEntries)
                            .Select(Value)
                    )
                );
            else if (value is not null)
                Put(setting.Key, Value(value));
        }

        return DocumentWriter.Write((MappingNode)root);

        void Put(string path, DocumentNode value) => root = DocumentWriter.Put(root, path, value);
    }

    private (string Column, string Name, FeatureType Type) ChooseTarget() =>
        TargetChooser.Choose(Dataset, Target is null ? [] : [Target], findsTags: true)[0];

    private DocumentNode WriteInputs(string[] excluded)
    {
        DocumentNode inputs = Text("all");
        if (excluded.Length > 0)
            inputs = DocumentWriter.Put(inputs, "except", List(excluded.Select(Text)));
        if (
            ListColumns()
                .Any(column =>
                    column.Type is FeatureType.Text or FeatureType.Tags
                    && !excluded.Contains(column.Name)
                )
        )
            inputs = DocumentWriter.Put(inputs, "text", True);
        if (Encoders.Count > 0)
            inputs = DocumentWriter.Put(inputs, "encoders", WriteEncoders());
        if (Encoders.Any(file => file.InputType() is FeatureType.Text))
            inputs = DocumentWriter.Put(inputs, "keep_ngrams", True);
        return inputs;
    }

    private SequenceNode WriteEncoders() =>
        List(Encoders.Select(file => Text(file.Encoder.Reference)));

    private DocumentNode WriteOutput((string Column, string Name, FeatureType Type) target)
    {
        var output = DocumentWriter.Put(new MappingNode(1, 1, []), "name", Text(target.Name));
        if (target.Name != target.Column)
            output = DocumentWriter.Put(output, "column", Text(target.Column));
        return DocumentWriter.Put(
            output,
            "type",
            Text(TargetType ?? $"{target.Type}".ToLowerInvariant())
        );
    }

    private static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);

    private static ScalarNode Value(string text) =>
        text.All(c => char.IsAsciiDigit(c) || c is '.' or 'e' or 'E' or '+' or '-')
        && new ScalarNode(1, 1, text, Quoted: false) is { Number: not null } number
            ? number
            : Text(text);

    private static SequenceNode List(IEnumerable<DocumentNode> items) => new(1, 1, [.. items]);
}
