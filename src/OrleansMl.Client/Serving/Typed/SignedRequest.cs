using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Builds a request from a model's signature. You set values by input name, and the model's signature determines the tensors' types and shapes.</summary>
public sealed class SignedRequest
{
    private readonly ModelDescription _model;
    private readonly Dictionary<string, InferenceTensor> _inputs = new(StringComparer.Ordinal);

    internal SignedRequest(ModelDescription model) => _model = model;

    /// <summary>Sets the values of a numeric or boolean input, in row-major order.</summary>
    /// <param name="input">The input's name.</param>
    /// <param name="values">
    /// The elements of all rows. The values are converted to the input's datatype. Floating-point numbers may be rounded, but all other
    /// conversions must be lossless.
    /// </param>
    /// <exception cref="InvalidInputException">
    /// The model has no input with this name, a value does not fit the input's datatype, or the values do not form complete rows.
    /// </exception>
    public SignedRequest Set<T>(string input, params ReadOnlySpan<T> values)
        where T : unmanaged
    {
        var tensor = Find(input);
        var data =
            typeof(T) == typeof(bool)
                ? tensor.Datatype == "BOOL"
                    ? MemoryMarshal.AsBytes(values).ToArray()
                    : throw Rejected(tensor, "booleans")
                : NumberTensor.Convert(values, tensor);
        return Add(tensor, data, values.Length);
    }

    /// <summary>Sets an input's strings, in row-major order.</summary>
    /// <exception cref="InvalidInputException">The model has no input with this name, the input does not accept strings, or the values do not form complete rows.</exception>
    public SignedRequest Set(string input, params IReadOnlyList<string> values)
    {
        ArgumentNullException.ThrowIfNull(values);
        var tensor = Find(input);
        if (tensor.Datatype != "BYTES")
            throw Rejected(tensor, "strings");
        return Add(tensor, TensorData.Text(input, values, values.Count).Data, values.Count);
    }

    internal InferenceRequest Build()
    {
        if (_model.Inputs.FirstOrDefault(i => !_inputs.ContainsKey(i.Name)) is { } missing)
            throw new InvalidInputException(
                Invariant(
                    $"the input {ModelText.Of(missing)} of '{_model.Model}@{_model.Version}' was given no values."
                )
            );
        return new InferenceRequest
        {
            Inputs = [.. _model.Inputs.Select(input => _inputs[input.Name])],
        };
    }

    private SignedRequest Add(TensorSignature tensor, ReadOnlyMemory<byte> data, int count)
    {
        if (tensor.Shape.Count(d => d < 0) > 1)
            throw new InvalidInputException(
                $"The input {ModelText.Of(tensor)} has more than one dynamic dimension, so its shape cannot be inferred. Use TensorData to create a tensor with an explicit shape."
            );
        var known = TensorData.Elements(tensor.Shape.Where(d => d >= 0));
        var open = tensor.Shape.Any(d => d < 0);
        if (known == 0 || count % known != 0 || (!open && count != known))
            throw new InvalidInputException(
                Invariant(
                    $"The input {ModelText.Of(tensor)} needs {(open ? "a multiple of " : "")}{known} values, got {count}."
                )
            );
        _inputs[tensor.Name] = TensorData.Make(
            tensor.Name,
            tensor.Datatype,
            data,
            [.. tensor.Shape.Select(d => d < 0 ? count / known : d)]
        );
        return this;
    }

    private TensorSignature Find(string input) =>
        _model.Inputs.FirstOrDefault(i => i.Name == input)
        ?? throw new InvalidInputException(
            Invariant(
                $"'{_model.Model}@{_model.Version}' has no input '{input}'. The model's inputs are {ModelText.Of(_model.Inputs)}."
            )
        );

    private static InvalidInputException Rejected(TensorSignature tensor, string got) =>
        new($"{ModelText.Of(tensor)} does not accept {got}.");
}
