using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.ModelImport;

/// <summary>The YAML file that describes an imported model's preprocessing. Its keys take precedence over a Hugging Face folder's files.</summary>
public sealed record PreprocessingDocument
{
    /// <summary>The image settings.</summary>
    [Key(
        "How an image file becomes the graph's input. This section replaces preprocessor_config.json.",
        Unset = "from preprocessor_config.json"
    )]
    public ImageSettings? Image { get; init; }

    /// <summary>The text settings.</summary>
    [Key("How a text becomes the graph's inputs.", Unset = "from the tokenizer's files")]
    public TextSettings? Text { get; init; }

    /// <summary>The graph output to compute the embedding from.</summary>
    [Key(
        "The graph output to compute the embedding from. If set, the model is not treated as a classifier.",
        Unset = "detected from the names of the outputs"
    )]
    public string? Output { get; init; }

    /// <summary>Whether the model segments images.</summary>
    [Key(
        "Whether the graph returns class scores for each position of the image, which are served as a mask. 'output' then chooses them.",
        Unset = "true for a …ForSemanticSegmentation model"
    )]
    public bool? Segmentation { get; init; }

    /// <summary>The pooling.</summary>
    [Key(
        "How the vectors of all tokens or image positions become one embedding.",
        Unset = "from the pooling configuration; otherwise cls for ViT, DeiT and DINOv2, and mean for other models"
    )]
    [Words("mean", "cls", "max", "last")]
    public string? Pooling { get; init; }

    /// <summary>Whether embeddings are scaled to unit length.</summary>
    [Key(
        "Whether embeddings are scaled to unit length.",
        Unset = "from modules.json; otherwise true only for pooled text"
    )]
    public bool? Normalize { get; init; }
}
