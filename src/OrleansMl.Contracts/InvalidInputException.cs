using OrleansMl.Contracts.Operations;

namespace OrleansMl.Contracts;

/// <summary>The request is invalid. The message names the input, the expected value and the actual value.</summary>
[GenerateSerializer]
[Alias("oml.InvalidInputException")]
public sealed class InvalidInputException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public InvalidInputException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public InvalidInputException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception, whose <see cref="Cause"/> it keeps.</summary>
    public InvalidInputException(string message, Exception innerException)
        : base(message, innerException)
    {
        Cause = (innerException as InvalidInputException)?.Cause;
        Input = (innerException as InvalidInputException)?.Input;
    }

    /// <summary>The errors in an invalid YAML or JSON document, with their locations. Null if the exception is not about a document.</summary>
    [Id(0)]
    public IReadOnlyList<ApiErrorDetail>? Details { get; init; }

    /// <summary>A stable code, such as <c>unknown_input</c>, for the errors that a caller handles specially; otherwise null.</summary>
    [Id(1)]
    public string? Cause { get; init; }

    /// <summary>The model input for which a prediction request was rejected; null if there is none.</summary>
    [Id(2)]
    public string? Input { get; init; }
}
