namespace OrleansMl.Core.Training.Configuration.Features;

public enum EncoderKind
{
    /// <summary>The transform's output, unchanged.</summary>
    Passthrough,

    /// <summary>Dense layers; images are flattened first.</summary>
    Mlp,

    /// <summary>A learned vector per value.</summary>
    Embedding,

    /// <summary>One-hot encoding.</summary>
    OneHot,

    /// <summary>Convolutions with pooling, then dense layers.</summary>
    Cnn,

    /// <summary>Residual stages (He et al. 2016).</summary>
    ResNet,

    /// <summary>The pixels as a flat vector.</summary>
    Flatten,

    /// <summary>A registered model that turns an image file or a text into an embedding.</summary>
    Pretrained,
}
