namespace OrleansMl.Core.Screening;

/// <summary>A condition on images: some values are in given bins.</summary>
/// <param name="Shift">The number of low bits that are ignored; 0 compares exact values.</param>
/// <param name="Terms">The position of each value in the image, and its bin.</param>
internal sealed record PixelRule(int Shift, IReadOnlyList<(int Index, int Bin)> Terms)
{
    /// <summary>Returns the rows whose images meet all terms.</summary>
    public int[] Filter(LabeledImages images, int[] rows) =>
        Array.FindAll(rows, row => Matches(images.Pixels(row)));

    private bool Matches(ReadOnlySpan<byte> pixels)
    {
        for (var i = 0; i < Terms.Count; i++)
        {
            if (pixels[Terms[i].Index] >> Shift != Terms[i].Bin)
                return false;
        }
        return true;
    }
}
