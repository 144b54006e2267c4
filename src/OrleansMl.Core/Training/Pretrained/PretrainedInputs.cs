using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Pretrained;

/// <summary>Assigns, checks and plans the pretrained encoders of a configuration's inputs.</summary>
internal static class PretrainedInputs
{
    /// <summary>Gives inputs without an <c>encoder</c> key the one in <c>input_features.encoders</c>, or else that of the start version.</summary>
    /// <param name="config">The configuration, with its inputs listed.</param>
    /// <param name="shared">The value of <c>input_features.encoders</c>.</param>
    /// <param name="start">The start version, aligned with the configuration.</param>
    /// <param name="reading">Receives the errors.</param>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Assign(
        TrainingConfig config,
        IReadOnlyList<string> shared,
        ModelStart? start,
        PlanReading reading
    )
    {
        var inputs = config.Inputs.ToList();
        List<ChosenKey> chosen = [];
        foreach (var (i, input) in config.Inputs.Index())
        {
            var path = $"input_features[{i}].encoder";
            var earlier = start?.Input(input.Name)?.FindEncoder();
            // The second input of a column holds its n-grams.
            var isFirst = i == 0 || config.Inputs[i - 1].Column != input.Column;
            var model = shared.FirstOrDefault(name =>
                isFirst && config.FindEncoder(name)?.InputType() == input.Type
            ) ?? (earlier?.Type == input.Type ? FindVersion(config, earlier) : null);
            if (
                earlier is not null
                && config.FindEncoder(config.HasKey(path) ? input.Encoder.Model : model)
                    is { Encoder: var now }
                && now.Onnx.Hex != earlier.Hash
            )
                reading.ReportKey(
                    "",
                    "start_from",
                    $"{start!.Version} was trained on the embeddings of {earlier.Version}, so its weights do not fit those of {now.Version}. Name {earlier.Version} as the encoder of '{input.Name}', or remove start_from."
                );
            if (model is null || config.HasKey(path))
                continue;

            var trainable = start?.Input(input.Name)?.Tuning?.Graph!.Weights.Count > 0;
            inputs[i] = input with
            {
                Encoder = input.Encoder with
                {
                    Kind = EncoderKind.Pretrained,
                    Model = model,
                    Trainable = trainable,
                },
            };
            chosen.Add(
                new ChosenKey(
                    path,
                    $"{{ type: pretrained, model: \"{model}\"{(trainable ? ", trainable: true" : "")} }}"
                )
            );
        }

        foreach (
            var unused in shared.Where(name => !inputs.Exists(input => input.Encoder.Model == name))
        )
            reading.ReportKey(
                "input_features",
                "encoders",
                $"no input would use '{unused}'. Name at most one encoder for the image-file columns and one for the free-text columns, or list the inputs with their encoders."
            );

        return (
            config with
            {
                InputFeatures = config.InputFeatures with { Listed = inputs },
            },
            chosen
        );
    }

    /// <summary>Reports encoders that do not fit their inputs, and settings that cannot be combined with them.</summary>
    public static void Check(TrainingConfig config, DatasetManifest dataset, PlanReading reading)
    {
        if (!config.EncoderReferences.Any())
            return;

        foreach (
            var (i, input) in config
                .Inputs.Index()
                .Where(pair => pair.Item.Encoder.Kind is EncoderKind.Pretrained)
        )
            CheckInput(config, input, $"input_features[{i}]", dataset, reading);

        CheckSettings(config, reading);
    }

    /// <summary>Plans a frozen encoder's output as a vector. The worker fits the scaling once it has computed the embeddings.</summary>
    public static VectorTransform Plan(EncoderFile file, PlannedColumn column) =>
        new(file.Width(), new float[file.Width()], [.. Enumerable.Repeat(1f, file.Width())])
        {
            Encoder = new FrozenEncoder(
                $"{file.Encoder.Version}",
                file.Encoder.Onnx.Hex,
                file.InputType(),
                column.MayBeMissing,
                file.Encoder.Signature.RowByRow
            ),
        };

    /// <summary>Returns a note for each frozen encoder, which names the version that its reference resolved to.</summary>
    public static IEnumerable<string> Notes(ModelPlan model) =>
        model
            .Inputs.Where(input => input.FindFrozenEncoder() is not null)
            .Select(input =>
                $"The input '{input.Name}' uses the frozen encoder {input.FindFrozenEncoder()!.Version}."
            );

    // The encoder of a model from a bundle has another name than its plan records, but the same file.
    private static string FindVersion(TrainingConfig config, FrozenEncoder earlier) =>
        config.FindEncoder(earlier.Version)?.Encoder.Onnx.Hex != earlier.Hash
        && config.Encoders.FirstOrDefault(file => file.Encoder.Onnx.Hex == earlier.Hash)
            is { } renamed
            ? $"{renamed.Encoder.Version}"
            : earlier.Version;

    private static void CheckInput(
        TrainingConfig config,
        InputFeatureConfig input,
        string path,
        DatasetManifest dataset,
        PlanReading reading
    )
    {
        if (config.EncoderOf(input) is not { } file)
            reading.ReportKey(
                path,
                "encoder",
                $"the encoder {input.Encoder.Model} is not available to this run; name an encoder in the cluster's model registry."
            );
        else if (file.InputType() != input.Type)
            reading.ReportKey(
                path,
                "encoder",
                $"expected an encoder for {Describe(input.Type)}, but {file.Encoder.Version} encodes {Describe(file.InputType())}."
            );
        else if (
            dataset.Schema.Any(column =>
                column.Name == input.Column && column.Kind is ColumnKind.Image
            )
        )
            reading.ReportKey(
                path,
                "encoder",
                $"a pretrained encoder takes JPEG, PNG or WebP files, but '{input.Column}' contains raw pixels; import the images as files, or use the cnn encoder."
            );
        else if (file.Open is not null && EncoderGraphs.FindObstacle(file) is { } obstacle)
            reading.ReportKey(
                path,
                "encoder",
                $"{file.Encoder.Version} cannot be used for training: {obstacle}"
            );

        if (config.HasKey($"{path}.preprocessing"))
            reading.ReportKey(
                path,
                "preprocessing",
                "a pretrained encoder has its own preprocessing; remove this setting."
            );

        static string Describe(FeatureType type) => type is FeatureType.Image ? "images" : "text";
    }

    private static void CheckSettings(TrainingConfig config, PlanReading reading)
    {
        Reject(
            "online",
            "online training does not support pretrained encoders; append the events to the dataset and train with 'rows: new' instead."
        );
        Reject(
            "privacy",
            "differentially private training does not support pretrained encoders, because their embeddings are scaled and fitted without noise."
        );
        Reject(
            "trainer.adversarial",
            "adversarial training does not support pretrained encoders; remove this setting."
        );
        if (config.LearnsRepresentation)
            Reject(
                "output_features",
                "representation learning does not support pretrained encoders; use the cnn or resnet encoder."
            );

        void Reject(string key, string message)
        {
            if (config.HasKey(key))
                reading.ReportKey(key, message);
        }
    }
}
