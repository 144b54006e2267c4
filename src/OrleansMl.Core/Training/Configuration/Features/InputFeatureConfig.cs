using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The configuration of an input feature.</summary>
public sealed record InputFeatureConfig
{
    private const string Encoding = "The encoder of the input.";

    /// <summary>The feature type.</summary>
    [Key("The feature's type.")]
    [Words("number", "category", "binary", "image", "vector", "date", "text", "tags", "tensor")]
    public required FeatureType Type { get; init; }

    /// <summary>The feature name.</summary>
    [Key(
        "The feature's name. The served model uses this name for the corresponding input. The names of the feature's weights also include it as a prefix."
    )]
    [Text(
        "a name of 1 to 64 ASCII letters, digits, '_' and '-', beginning with a letter or '_' (if the column has another name, write for example { name: buero, column: Büro })",
        64,
        "^[A-Za-z_][A-Za-z0-9_-]*$"
    )]
    public required string Name { get; init; }

    /// <summary>The dataset's column.</summary>
    [Key("The dataset column that this input reads.", Unset = "the feature's name")]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public string Column
    {
        get => field ?? Name;
        init;
    }

    /// <summary>The preprocessing of raw values.</summary>
    [Key("Preprocessing of numeric values.", For = "number", As = typeof(NumberPreprocessing))]
    [Key(
        "How the vocabulary of categories is built.",
        For = "category",
        As = typeof(CategoryPreprocessing)
    )]
    [Key("How missing values are filled.", For = "binary", As = typeof(BinaryPreprocessing))]
    [Key(
        "How images are resized and their pixels scaled.",
        For = "image",
        As = typeof(ImagePreprocessing)
    )]
    [Key("How the vector's elements are scaled.", For = "vector", As = typeof(VectorPreprocessing))]
    [Key("How the rows of a batch are padded.", For = "tensor", As = typeof(TensorPreprocessing))]
    [Key("How the vocabulary of tags is built.", For = "tags", As = typeof(TagPreprocessing))]
    [Key("Which parts of a date are read.", For = "date", As = typeof(DatePreprocessing))]
    [Key("How text is vectorized.", For = "text", As = typeof(TextPreprocessing))]
    public PreprocessingConfig Preprocessing { get; init; } =
        new() { Missing = MissingValueKind.Mean };

    /// <summary>The feature's encoder.</summary>
    [Key(Encoding, For = "number binary vector date tags", As = typeof(DenseEncoder))]
    [Key(Encoding, For = "text", As = typeof(TextEncoder))]
    [Key(Encoding, For = "category", As = typeof(CategoryEncoder))]
    [Key(Encoding, For = "image", As = typeof(ImageEncoder))]
    public EncoderConfig Encoder { get; init; } = new DenseEncoder();
}
