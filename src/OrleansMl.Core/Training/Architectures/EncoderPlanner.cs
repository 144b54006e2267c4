using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Resolves encoders to layers.</summary>
internal static class EncoderPlanner
{
    private const int MinimumEmbedding = 2;
    private const int MaximumEmbedding = 64;

    /// <summary>Plans the encoder layers for a transform's output.</summary>
    public static (IReadOnlyList<Layer> Layers, int Width) Plan(
        EncoderConfig encoder,
        InputTransform transform,
        string path,
        PlanReading reading
    )
    {
        if (transform is CategoryTransform category)
            return Category(encoder, category);
        var stack = transform switch
        {
            ImageTransform image => Image(encoder, image, path, reading),
            VectorTransform vector => Dense(encoder, vector.Length, path, reading),
            NumberTransform number => Dense(encoder, number.Width, path, reading),
            DateTransform date => Dense(encoder, date.Width, path, reading),
            TextTransform text => Dense(encoder, text.Width, path, reading),
            TagsTransform tags => Dense(encoder, tags.Values.Count, path, reading),
            _ => Dense(encoder, 1, path, reading),
        };
        return (stack.Layers, stack.Width);
    }

    /// <summary>Adapts the base model's encoder to a transform derived from that input's transform.</summary>
    public static (IReadOnlyList<Layer> Layers, int Width) AdaptBaseEncoder(
        InputPlan then,
        InputTransform transform
    )
    {
        var places = transform switch
        {
            CategoryTransform category => category.Values.Count + 1,
            DateTransform date => date.Width,
            TagsTransform tags => tags.Values.Count,
            _ => then.Width,
        };
        if (then.Encoder.Count == 0)
            return ([], places);
        return then.Encoder[0] switch
        {
            OneHotLayer => ([new OneHotLayer(places)], places),
            EmbeddingLayer table => (
                [table with { Count = places }, .. then.Encoder.Skip(1)],
                then.Width
            ),
            LinearLayer first when transform is DateTransform or TagsTransform => (
                [first with { Inputs = places }, .. then.Encoder.Skip(1)],
                then.Width
            ),
            _ => (then.Encoder, then.Width),
        };
    }

    /// <summary>Plans the encoder for a number, boolean or vector.</summary>
    private static LayerStack Dense(
        EncoderConfig encoder,
        int width,
        string path,
        PlanReading reading
    )
    {
        var stack = new LayerStack(width, path, reading);
        if (encoder.Kind is EncoderKind.Mlp)
            stack.AddDense(encoder);
        return stack;
    }

    /// <summary>Plans the encoder for a category index. Index 0 is reserved for unknown values.</summary>
    private static (IReadOnlyList<Layer> Layers, int Width) Category(
        EncoderConfig encoder,
        CategoryTransform category
    )
    {
        var count = checked(category.Values.Count + 1);
        if (encoder.Kind is EncoderKind.OneHot)
            return ([new OneHotLayer(count)], count);
        var dimension = (encoder as CategoryEncoder)?.Dimension
            ?? EmbeddingDimension(category.Values.Count(static v => v.Length > 0));
        List<Layer> layers = [new EmbeddingLayer(count, dimension)];
        if (encoder.Dropout > 0)
            layers.Add(new DropoutLayer(encoder.Dropout));
        return (layers, dimension);
    }

    /// <summary>1.6 · n^0.56, the rule of thumb of fast.ai, within bounds.</summary>
    public static int EmbeddingDimension(int vocabulary) =>
        Math.Clamp(
            (int)Math.Round(1.6 * Math.Pow(vocabulary, 0.56)),
            MinimumEmbedding,
            MaximumEmbedding
        );

    private static LayerStack Image(
        EncoderConfig encoder,
        ImageTransform image,
        string path,
        PlanReading reading
    )
    {
        var stack = new LayerStack(image.Channels, image.Height, image.Width, path, reading);
        switch (encoder.Kind)
        {
            case EncoderKind.Cnn:
                AddCnn(stack, (ImageEncoder)encoder);
                break;
            case EncoderKind.ResNet:
                AddResNet(stack, (ImageEncoder)encoder);
                break;
            case EncoderKind.Mlp:
                stack.AddFlatten();
                stack.AddDense(encoder);
                break;
            default:
                stack.AddFlatten();
                break;
        }
        return stack;
    }

    private static void AddCnn(LayerStack stack, ImageEncoder cnn)
    {
        var activation = new ActivationLayer(cnn.Activation);
        // Max pooling commutes with non-decreasing activations, so pooling first gives the same result with a quarter of the activations.
        var poolFirst =
            cnn.Activation is ActivationKind.Relu or ActivationKind.Tanh or ActivationKind.Sigmoid;
        for (var i = 0; i < cnn.Channels.Count; i++)
        {
            stack.AddConvolution(
                cnn.Channels[i],
                cnn.KernelSize,
                i == 0 ? cnn.Stride : 1,
                bias: !cnn.BatchNorm
            );
            if (cnn.BatchNorm)
                stack.Add(new BatchNorm2dLayer(cnn.Channels[i]));
            var pools = cnn.Pooling is PoolingKind.Max && (i + 1) % cnn.PoolEvery == 0;
            if (!poolFirst)
                stack.Add(activation);
            if (pools)
                stack.AddMaxPool(cnn.PoolSize);
            if (poolFirst)
                stack.Add(activation);
        }
        if (cnn.GlobalPooling)
            stack.AddGlobalAveragePool();
        else
            stack.AddFlatten();
        stack.AddDense(cnn);
    }

    private static void AddResNet(LayerStack stack, ImageEncoder resnet)
    {
        var activation = new ActivationLayer(resnet.Activation);
        stack.AddConvolution(resnet.Stages[0], 3, 1, bias: false);
        stack.Add(new BatchNorm2dLayer(resnet.Stages[0]));
        stack.Add(activation);
        for (var stage = 0; stage < resnet.Stages.Count; stage++)
        {
            for (var block = 0; block < resnet.Blocks; block++)
            {
                AddBlock(stack, resnet.Stages[stage], stage > 0 && block == 0 ? 2 : 1, activation);
            }
        }
        stack.AddGlobalAveragePool();
        stack.AddDropout(resnet.Dropout);
    }

    private static void AddBlock(
        LayerStack stack,
        int channels,
        int stride,
        ActivationLayer activation
    )
    {
        var inputs = stack.Channels;
        IReadOnlyList<Layer> body =
        [
            new Conv2dLayer(inputs, channels, 3, stride, 1, Bias: false),
            new BatchNorm2dLayer(channels),
            activation,
            new Conv2dLayer(channels, channels, 3, 1, 1, Bias: false),
            new BatchNorm2dLayer(channels),
        ];
        IReadOnlyList<Layer> shortcut =
            stride == 1 && inputs == channels
                ? []
                :
                [
                    new Conv2dLayer(inputs, channels, 1, stride, 0, Bias: false),
                    new BatchNorm2dLayer(channels),
                ];
        stack.AddResidual(
            new ResidualLayer(body, shortcut),
            channels,
            ((stack.Rows - 1) / stride) + 1,
            ((stack.Columns - 1) / stride) + 1
        );
        stack.Add(activation);
    }
}
