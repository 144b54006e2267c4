using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The configuration of an output feature.</summary>
public sealed record OutputFeatureConfig
{
    private const string Minimized = "The loss function.";

    /// <summary>The type of the target, or the task.</summary>
    [Key(
        "The type of the target. For self-supervised learning on images, use the type 'representation'. 'loss' minimizes the imported graph's output of this name, 'causal_lm' trains a language model on a text column, 'token_classification' learns a column of spans, 'semantic_segmentation' a column of masks, 'reranking' the relevance of a second text to a first, and 'text_embedding' a column of matching texts."
    )]
    [Words(
        "category",
        "ordinal",
        "tags",
        "binary",
        "number",
        "vector",
        "representation",
        "loss",
        "causal_lm",
        "token_classification",
        "semantic_segmentation",
        "reranking",
        "text_embedding"
    )]
    public required FeatureType Type { get; init; }

    /// <summary>The feature name. It appears in metric names, and promotion rules parse '-' as minus.</summary>
    [Key(
        "The feature's name. The served model's output has the same name. That name is also used as a prefix for the output's weights. With several outputs, metric names start with this name, as in label_accuracy."
    )]
    [Text(
        "a name of 1 to 64 ASCII letters, digits and '_', beginning with a letter or '_' (if the column has another name, write for example { name: groesse, column: Größe })",
        64,
        "^[A-Za-z_][A-Za-z0-9_]*$"
    )]
    public required string Name { get; init; }

    /// <summary>The dataset's column; a representation has none.</summary>
    [Key("The dataset column to predict.", Unset = "the feature's name")]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string Column
    {
        get => field ?? Name;
        init;
    }

    /// <summary>Ordinal: the labels from lowest to highest; empty for integers in numeric order.</summary>
    [Key(
        "The class labels, from lowest to highest.",
        For = "ordinal",
        Unset = "integers in numeric order"
    )]
    [Count(2, 1_000)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string> Order { get; init; } = [];

    /// <summary>A named task's entity types or classes; empty for those in the dataset.</summary>
    [Key(
        "The entity types, or the names of a mask's classes.",
        For = "token_classification semantic_segmentation",
        Unset = "the labels of the column's spans, or the values of its masks"
    )]
    [Count(1, 1_000)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>Semantic segmentation: the mask value of each class; empty to derive them.</summary>
    [Key(
        "The pixel value of each class in masks and predictions, such as [0, 255].",
        For = "semantic_segmentation",
        Unset = "the class indices, or 0 and 255 if the masks have no other values"
    )]
    [Count(2, 255)]
    [Range(0, 255)]
    public IReadOnlyList<int> MaskValues { get; init; } = [];

    /// <summary>Semantic segmentation: the mask value of unlabeled pixels; null for the default.</summary>
    [Key(
        "The mask value of the pixels that the loss and the metrics ignore.",
        For = "semantic_segmentation",
        Unset = "255, unless that is a class"
    )]
    [Range(0, 255)]
    public int? IgnoreIndex { get; init; }

    [Key(
        "Whether every mask value other than 0 is one foreground class, as for masks that number their objects.",
        For = "semantic_segmentation",
        Unset = "only if some black and white masks have 1 for white and others 255"
    )]
    public bool? MergeInstances { get; init; }

    /// <summary>The output's positive weight in the total loss.</summary>
    [Key("Weight of this output's loss in the total loss.")]
    [Range(0, 1_000_000, Above = true)]
    public double Weight { get; init; } = 1;

    /// <summary>The loss function.</summary>
    [Key(Minimized, For = "category", As = typeof(CategoryLoss))]
    [Key(Minimized, For = "ordinal", As = typeof(CategoryLoss))]
    [Key(Minimized, For = "tags", As = typeof(BinaryLoss))]
    [Key(Minimized, For = "binary", As = typeof(BinaryLoss))]
    [Key(Minimized, For = "number vector", As = typeof(NumberLoss))]
    [Key(Minimized, For = "representation", As = typeof(RepresentationLoss))]
    public LossConfig Loss { get; init; } = new NumberLoss();

    /// <summary>Number: the target scaling. Tags: the tag vocabulary settings.</summary>
    [Key("How the target is scaled.", For = "number vector", As = typeof(TargetPreprocessing))]
    [Key("Which tags are predicted.", For = "tags", As = typeof(TagPreprocessing))]
    public PreprocessingConfig Preprocessing { get; init; } = new();

    /// <summary>The decision threshold of two classes; null: the more probable class is predicted.</summary>
    [Key(
        "The decision threshold for an output with two classes. It is either fixed or tuned. Tuning uses validation rows or out-of-fold predictions.",
        For = "category binary",
        Unset = "0.5; a fine-tuned model inherits the threshold of its start_from version"
    )]
    [Form(typeof(ThresholdRule))]
    public ThresholdConfig? Threshold { get; init; }

    /// <summary>The positive class of a category with two classes; null: it is chosen from the labels and their counts.</summary>
    [Key(
        "The positive class of a binary target. The decision threshold and the metrics precision, recall, f1 and pr_auc refer to this class.",
        For = "category",
        Unset = "the class named true, yes or 1 if there is one; otherwise the rarer class"
    )]
    [Text("a label", 1_000)]
    public string? PositiveClass { get; init; }
}
