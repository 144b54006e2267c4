using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>Groups the elements of one input's row into players.</summary>
/// <param name="Shape">The shape of the contributions, without the batch dimension.</param>
/// <param name="Players">The player of each element of a row.</param>
internal sealed record PlayerMap(IReadOnlyList<long> Shape, int[] Players)
{
    private const int PatchesPerSide = 7;

    /// <summary>The side of an image's patches, in pixels; 0 for other inputs.</summary>
    public int Side { get; private init; }

    /// <summary>The regions of an image file or the words of a text; null for other inputs.</summary>
    public IInputParts? Parts { get; private init; }

    public int Count => (int)Shape.Aggregate(1L, (a, b) => a * b);

    /// <summary>Returns a map with one player for each region or word.</summary>
    public static PlayerMap Of(IInputParts parts) => new(parts.Shape, [0]) { Parts = parts };

    /// <summary>Builds an input's player map with the requested patch size.</summary>
    /// <exception cref="InvalidInputException">The input has no rows.</exception>
    public static PlayerMap Of(InferenceTensor input, int? patch)
    {
        if (input.Shape.Count == 0)
            throw new InvalidInputException(
                $"explain: the input '{input.Name}' has no batch dimension, so it cannot be split into rows."
            );
        var sizes = input.Shape.Skip(1).Select(size => (int)size).ToArray();
        var elements = sizes.Aggregate(1, (a, b) => a * b);
        // A patch cannot exceed the input.
        patch = patch is { } requested ? Math.Min(requested, Math.Max(1, elements)) : null;
        // Strings have no fixed byte length, so they cannot be swapped individually.
        if (input.Datatype == TensorDatatypes.Bytes)
            return new([1], new int[elements]);
        return sizes switch
        {
            [var h, var w, 1 or 3 or 4] => Image(h, w, 1, sizes[2], patch),
            [1 or 3 or 4, var h, var w] => Image(h, w, h * w, sizes[0], patch),
            _ => Vector(elements, patch ?? 1),
        };
    }

    private static PlayerMap Vector(int elements, int patch)
    {
        var players = new int[elements];
        for (var i = 0; i < elements; i++)
            players[i] = i / patch;
        return new([(elements + patch - 1) / patch], players);
    }

    // 'plane' is the stride between a pixel's channels; 1 means interleaved.
    private static PlayerMap Image(int height, int width, int plane, int channels, int? requested)
    {
        var patch = requested
            ?? Math.Max(1, (Math.Max(height, width) + PatchesPerSide - 1) / PatchesPerSide);
        var across = (width + patch - 1) / patch;
        var players = new int[height * width * channels];
        for (var y = 0; y < height; y++)
        for (var x = 0; x < width; x++)
        for (var c = 0; c < channels; c++)
        {
            var pixel = (y * width) + x;
            var at = plane == 1 ? (pixel * channels) + c : (c * plane) + pixel;
            players[at] = (y / patch * across) + (x / patch);
        }
        return new([(height + patch - 1) / patch, across], players) { Side = patch };
    }
}
