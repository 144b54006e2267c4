namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Bounds the memory of what is read from a graph. Two bytes of a file can describe an object of hundreds.</summary>
internal sealed class OutlineBudget
{
    private const int MaxBytes = 128 << 20;
    private const int ObjectBytes = 384;
    private const int StringBytes = 40;

    private long _bytes;

    /// <exception cref="InvalidDataException">The budget is used up.</exception>
    public void CountObject() => Add(ObjectBytes);

    /// <exception cref="InvalidDataException">The budget is used up.</exception>
    public string Keep(string text)
    {
        Add(StringBytes + ((long)sizeof(char) * text.Length));
        return text;
    }

    private void Add(long bytes)
    {
        _bytes += bytes;
        if (_bytes > MaxBytes)
            throw new InvalidDataException(
                $"its nodes, names and class labels take more than {MaxBytes >> 20} MiB."
            );
    }
}
