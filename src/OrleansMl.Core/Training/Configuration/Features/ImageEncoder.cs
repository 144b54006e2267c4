using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The encoder of an image input.</summary>
public sealed record ImageEncoder : EncoderConfig
{
    /// <inheritdoc/>
    [Key("The encoder type.", Name = "type")]
    [Words("cnn", "resnet", "mlp", "flatten", "pretrained")]
    public override EncoderKind Kind { get; init; } = EncoderKind.Cnn;

    /// <summary>Cnn: channels of each convolution.</summary>
    [Key("Channels of each convolution.", For = "cnn")]
    [Range(1, 4_096)]
    [Count(1, 64)]
    public IReadOnlyList<int> Channels { get; init; } = [32, 64];

    /// <summary>ResNet: channels of each stage.</summary>
    [Key(
        "Number of channels in each stage. Every stage but the first halves the image's height and width.",
        For = "resnet",
        Name = "channels"
    )]
    [Range(1, 4_096)]
    [Count(1, 64)]
    public IReadOnlyList<int> Stages { get; init; } = [16, 32, 64];

    /// <summary>Cnn: the kernel size, which must be odd.</summary>
    [Key("Convolution kernel size, an odd number; the image size is preserved.", For = "cnn")]
    [Range(1, 15)]
    public int KernelSize { get; init; } = 3;

    /// <summary>Cnn: the stride of the first convolution.</summary>
    [Key("Stride of the first convolution; the others use 1.", For = "cnn")]
    [Range(1, 8)]
    public int Stride { get; init; } = 1;

    /// <summary>Cnn: batch normalization after each convolution; a ResNet always has it.</summary>
    [Key("Batch normalization after each convolution.", For = "cnn")]
    public bool BatchNorm { get; init; }

    /// <summary>Cnn: pooling.</summary>
    [Key(
        "The pooling that follows the convolutions. To save computation, pooling runs before a non-decreasing activation such as relu. This order gives the same result.",
        For = "cnn"
    )]
    [Words("max", "none")]
    public PoolingKind Pooling { get; init; } = PoolingKind.Max;

    /// <summary>Cnn: the pooling window size and stride.</summary>
    [Key("Size and stride of the pooling window.", For = "cnn")]
    [Range(2, 8)]
    public int PoolSize { get; init; } = 2;

    /// <summary>Cnn: convolutions between poolings.</summary>
    [Key("Number of convolutions between pooling layers.", For = "cnn")]
    [Range(1, 64)]
    public int PoolEvery { get; init; } = 1;

    /// <summary>Cnn: whether to end with global average pooling. A ResNet always does.</summary>
    [Key("Use global average pooling instead of flattening all pixels.", For = "cnn")]
    public bool GlobalPooling { get; init; }

    /// <summary>ResNet: blocks in each stage.</summary>
    [Key(
        "Number of residual blocks in each stage. Each block has two convolutions.",
        For = "resnet"
    )]
    [Range(1, 50)]
    public int Blocks { get; init; } = 2;

    /// <inheritdoc/>
    [Key("Widths of the dense layers that follow the convolutions.", For = "cnn")]
    [Key(
        "Widths of the dense layers. The first layer takes the flattened image as its input.",
        For = "mlp"
    )]
    public override IReadOnlyList<int> Hidden { get; init; } = [128];
}
