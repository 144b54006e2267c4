using System.Text.Json;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Events;

/// <summary>Converts values to tensors while the caller parses their JSON, as <c>/predict</c> would. Unusable after an error. Not thread-safe.</summary>
public interface IInstanceWriter
{
    /// <summary>Adds the reader's current token to the current instance.</summary>
    /// <param name="input">The index in <see cref="Tensors.ModelInputs"/>.</param>
    /// <exception cref="Contracts.InvalidInputException">The value is invalid, repeated or not a scalar.</exception>
    void Write(int input, ref Utf8JsonReader value);

    /// <summary>Completes the current instance with missing values.</summary>
    /// <exception cref="Contracts.InvalidInputException">A required input has no value.</exception>
    void EndInstance();

    IReadOnlyList<InferenceTensor> ToTensors();
}
