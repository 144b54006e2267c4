using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>The keys of a federated job that say what devices train. They have the meanings of a training configuration's keys.</summary>
public record ModelTuning
{
    /// <summary>The targets of an imported model; none: those that the start version was trained on.</summary>
    [Key(
        "What the model predicts, if the job starts from its features or from an imported model. The latter gets a new head if none of its outputs fits.",
        Name = "output_features",
        Unset = "the outputs that the start version was trained on"
    )]
    [Count(1, 16)]
    public IReadOnlyList<DeclaredOutput> Outputs { get; init; } = [];

    /// <summary>The inputs of an imported model whose signature says too little.</summary>
    [Key(
        "Without 'start' and 'config', the features that the job starts from. With a linear or dense 'start', the features and values that it gets in addition to its own. For an imported model, the columns and shapes of the inputs that need them.",
        Name = "input_features",
        Unset = "each input reads the column of its own name"
    )]
    [Count(1, 100)]
    public IReadOnlyList<DeclaredInput> Inputs { get; init; } = [];

    /// <summary>The low-rank adapters to train.</summary>
    [Key(
        "For an imported model or a pretrained encoder: train low-rank adapters (LoRA) and the head. Without 'lora' and 'rates', devices train what the start version trained."
    )]
    [Form(typeof(ShorthandMappingRule), typeof(LoraConfig))]
    public LoraConfig? Lora { get; init; }

    /// <summary>The learning rate multipliers by part.</summary>
    [Key(
        "Learning rate multipliers for parts of the network: trunk, heads, or a parameter name prefix. A multiplier of 0 freezes the part, which devices then download only once.",
        Unset = "1 for all"
    )]
    [Count(1, 100, Keys = "parts")]
    [Range(0, 1)]
    public IReadOnlyDictionary<string, double> Rates { get; init; } =
        new Dictionary<string, double>();

    /// <summary>Whether an imported model keeps a final layer that fits.</summary>
    [Key("With 'output_features': keep all weights that fit, or only the trunk.")]
    public StartPart Take { get; init; }

    /// <summary>The tensor that a new head reads; null: it is detected.</summary>
    [Key(
        "With 'output_features': the name of the tensor at which the graph is cut and gets a new head.",
        Unset = "no cut if an output fits the target; otherwise the input of the final layer"
    )]
    [Text("a tensor name", 1_000)]
    public string? Cut { get; init; }

    /// <summary>How a new head reduces that tensor to one vector per example.</summary>
    [Key("With 'output_features': how a new head reduces a sequence or feature map to one vector.")]
    public GraphPooling Pooling { get; init; }

    /// <summary>Whether batch normalization keeps its stored statistics; null: the job's other settings decide.</summary>
    [Key(
        "Whether batch normalization uses its stored statistics instead of each batch's.",
        Unset = "true if the job cannot average statistics, as with differential privacy"
    )]
    public bool? FreezeStatistics { get; init; }

    /// <summary>Parses the result of <see cref="ToJson"/>.</summary>
    public static ModelTuning FromJson(string? json) =>
        json is null
            ? new()
            : JsonSerializer.Deserialize<ModelTuning>(json, ContractsJson.Options)!;

    /// <summary>Returns the keys in a canonical form; null if none is set.</summary>
    public string? ToJson()
    {
        var sorted = this with
        {
            Rates = Rates.OrderBy(rate => rate.Key, StringComparer.Ordinal).ToDictionary(),
        };
        var json = JsonSerializer.Serialize(sorted, ContractsJson.Options);
        return json == JsonSerializer.Serialize(new ModelTuning(), ContractsJson.Options)
            ? null
            : json;
    }
}
