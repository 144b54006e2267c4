namespace OrleansMl.Data.Datasets.Parts;

/// <summary>Ends the reading of a part whose rows can be read only together with the other files.</summary>
internal sealed class NotDivisibleException : Exception
{
    public NotDivisibleException() { }

    public NotDivisibleException(string message)
        : base(message) { }

    public NotDivisibleException(string message, Exception innerException)
        : base(message, innerException) { }
}
