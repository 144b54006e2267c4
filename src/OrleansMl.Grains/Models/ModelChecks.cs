using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Tensors;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Models;

/// <summary>Validates model registrations and aliases.</summary>
internal static class ModelChecks
{
    private const int MaxByLength = 200;

    /// <summary>Validates a registration and returns its parsed promotion rules.</summary>
    /// <exception cref="InvalidInputException">The name or the registration is invalid.</exception>
    public static IReadOnlyList<PromotionRule> Check(
        string name,
        ModelRegistration registration,
        int maxBytes
    )
    {
        CheckName(name);
        CommandIds.Check(registration.CommandId);
        CheckTensors(name, "input", registration.Signature.Inputs);
        CheckTensors(name, "output", registration.Signature.Outputs);
        CheckAlias(registration.PromotionAlias);

        if (registration.RegisteredBy.Length > MaxByLength)
            throw new InvalidInputException(
                $"The field 'registeredBy' can have at most {MaxByLength} characters, got {registration.RegisteredBy.Length}."
            );

        var bytes = JsonSerializer.SerializeToUtf8Bytes(registration, ContractsJson.Options).Length;
        if (bytes > maxBytes)
            throw new InvalidInputException(
                $"model '{name}': expected at most {maxBytes} bytes of version metadata as JSON, got {bytes}; shorten the model's class labels, scores or configuration."
            );

        return PromotionPolicy.Parse(registration.PromotionRules);
    }

    /// <exception cref="InvalidInputException">The name is invalid.</exception>
    public static void CheckName(string name)
    {
        if (!ResourceName.IsValid(name))
            throw new InvalidInputException(
                $"'{name}' is not a model name: expected 1 to {ResourceName.MaxLength} characters. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
            );
    }

    /// <summary>Validates a registration against the existing versions.</summary>
    /// <exception cref="ConflictException">It would mix pipelines and models, or the latest version is not the expected one.</exception>
    public static void CheckNext(string name, ModelState state, ModelRegistration registration)
    {
        var pipeline = registration.Pipeline is not null;
        if (state.Exists() && state.IsPipeline != pipeline)
            throw new ConflictException(
                pipeline
                    ? $"'{name}' is already the name of a model; choose another name for the pipeline."
                    : $"'{name}' is a pipeline; choose another name for the model."
            );

        if (registration.ExpectedLatest is { } expected && expected != state.LastVersion)
            throw new ConflictException(
                $"The request expected '{name}' to have {(expected == 0 ? "no versions" : $"version {expected} as its latest version")}, but {(state.LastVersion == 0 ? "it has no versions" : $"its latest version is {state.LastVersion}")}. Check the model's current versions and try again."
            );
    }

    /// <exception cref="InvalidInputException">The alias is invalid.</exception>
    public static void CheckAlias(string? alias)
    {
        if (
            !ResourceName.IsValid(alias)
            || alias == "latest"
            || long.TryParse(alias, NumberStyles.None, CultureInfo.InvariantCulture, out _)
        )
            throw new InvalidInputException(
                $"'{alias}' is not a valid alias: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-'; an alias can't be a number or 'latest'."
            );
    }

    private static void CheckTensors(
        string name,
        string kind,
        IReadOnlyList<TensorSignature> tensors
    )
    {
        // A constant model has no inputs, but every model needs an output.
        if (tensors.Count == 0 && kind == "output")
            throw new InvalidInputException($"model '{name}': its signature has no {kind}.");

        HashSet<string> names = [];
        foreach (var tensor in tensors)
        {
            if (string.IsNullOrEmpty(tensor.Name) || !names.Add(tensor.Name))
                throw new InvalidInputException(
                    $"model '{name}': every {kind} needs a unique, non-empty name, got '{tensor.Name}'."
                );
            if (TensorDatatypes.SizeOf(tensor.Datatype) is null)
                throw new InvalidInputException(
                    $"model '{name}': {kind} '{tensor.Name}' has datatype '{tensor.Datatype}'; expected BOOL, UINT8 to UINT64, INT8 to INT64, FP16, BF16, FP32, FP64 or BYTES."
                );
            if (
                tensor.AllowsMissing
                && (
                    kind != "input"
                    || tensor.Datatype
                        is not ("FP16" or "BF16" or "FP32" or "FP64" or "INT64" or "BYTES")
                )
            )
                throw new InvalidInputException(
                    $"model '{name}': {kind} '{tensor.Name}' of datatype {tensor.Datatype} cannot be marked as accepting missing values. Missing values are only supported for inputs of datatype FP16, BF16, FP32, FP64, INT64 or BYTES."
                );
            foreach (var dimension in tensor.Shape)
            {
                if (dimension < -1)
                    throw new InvalidInputException(
                        $"model '{name}': {kind} '{tensor.Name}' has a dimension of {dimension}; expected -1 (variable) or a size of 0 or more."
                    );
            }
        }
    }
}
