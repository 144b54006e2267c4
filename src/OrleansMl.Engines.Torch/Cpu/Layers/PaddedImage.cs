using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures.Layers;

namespace OrleansMl.Engines.Torch.Cpu.Layers;

/// <summary>One input image of a convolution, or its gradient, with the border of zeros. No patch then needs a bounds check.</summary>
internal sealed unsafe class PaddedImage
{
    /// <summary>A vector loop may run this many floats past the last patch.</summary>
    private const int Spare = 64;

    private readonly Matrix _padded;
    private readonly Matrix _inner;
    private readonly int _kernel;

    public PaddedImage(
        Conv2dLayer layer,
        Activations input,
        Activations convolved,
        Workspace workspace
    )
    {
        var height = input.Height + (2 * layer.Padding);
        _kernel = layer.KernelSize;
        Line = (input.Width + (2 * layer.Padding)) * input.Channels;
        Run = _kernel * input.Channels;
        _padded = new(workspace.AllocateZeros(((long)height * Line) + Spare), height, Line);
        _inner = _padded.Block(
            layer.Padding,
            layer.Padding * input.Channels,
            input.Height,
            input.Width * input.Channels
        );
        Corners = (int*)workspace.Allocate((long)convolved.Height * convolved.Width);
        for (
            var pixel = 0;
            Corners is not null && pixel < convolved.Height * convolved.Width;
            pixel++
        )
        {
            var (y, x) = Math.DivRem(pixel, convolved.Width);
            Corners[pixel] = layer.Stride * ((y * Line) + (x * input.Channels));
        }
    }

    public float* Data => _padded.Data;

    /// <summary>The floats in a row of the image.</summary>
    public int Line { get; }

    /// <summary>The floats in a row of a patch.</summary>
    public int Run { get; }

    /// <summary>For each output pixel, the position at which its patch begins.</summary>
    public int* Corners { get; }

    public void Load(float* image) =>
        new Matrix(image, _inner.Rows, _inner.Columns).CopyTo(_inner.Data, Line);

    /// <summary>Adds the values within the border to an image, and sets all values to zero.</summary>
    public void MoveTo(float* image)
    {
        _inner.AddTo(image, _inner.Columns);
        _padded.Buffer.Span.Clear();
    }

    /// <summary>Copies the patches of consecutive output pixels to the rows of a matrix without gaps.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public void CopyPatches(int first, in Matrix patches)
    {
        nint line = Line;
        nint run = Run;
        var kernel = _kernel;
        var image = Data;
        var target = patches.Data;
        var end = Corners + first + patches.Rows;
        for (var corner = Corners + first; corner < end; corner++)
        {
            var source = image + *corner;
            for (var y = 0; y < kernel; y++, source += line, target += run)
            {
                // What a vector writes beyond a short run is overwritten by the next.
                if (run <= Vector<float>.Count)
                    Vector.Load(source).Store(target);
                else
                    VectorMath.Copy(source, target, run);
            }
        }
    }

    /// <summary>Adds the rows of a matrix to the patches of consecutive output pixels.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddPatches(int first, in Matrix patches)
    {
        for (var row = 0; row < patches.Rows; row++)
            new Matrix(patches[row], _kernel, Run).AddTo(Data + Corners[first + row], Line);
    }
}
