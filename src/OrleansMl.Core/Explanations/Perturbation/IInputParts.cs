namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>An image file or a text, divided into parts that an explanation can hide.</summary>
internal interface IInputParts
{
    /// <summary>The number of parts along each dimension.</summary>
    IReadOnlyList<long> Shape { get; }

    /// <summary>Returns the file or the UTF-8 text with only the kept parts.</summary>
    byte[] Render(ReadOnlySpan<bool> kept);
}
