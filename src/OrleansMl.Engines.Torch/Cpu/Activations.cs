namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>A layer's outputs for a batch and their gradients. Images are stored channels-last; features are a 1×1 image.</summary>
internal sealed unsafe class Activations
{
    private readonly float* _values;
    private readonly float* _gradients;

    /// <summary>Allocates room for the largest batch.</summary>
    public Activations(Workspace workspace, int maxRows, int channels, int height, int width)
    {
        Channels = channels;
        Height = height;
        Width = width;
        Size = channels * height * width;
        _values = workspace.Allocate((long)maxRows * Size);
        _gradients = workspace.Allocate((long)maxRows * Size);
    }

    public int Channels { get; }

    public int Height { get; }

    public int Width { get; }

    /// <summary>The values of one example.</summary>
    public int Size { get; }

    /// <summary>Whether the values of this step depend on a parameter that is not frozen.</summary>
    public bool NeedsGradient { get; set; }

    /// <summary>Returns the values, one row per example.</summary>
    public Matrix Values(int rows) => new(_values, rows, Size);

    /// <summary>Returns the gradients, one row per example. The layers that read the values add to them.</summary>
    public Matrix Gradients(int rows) => new(_gradients, rows, Size);
}
