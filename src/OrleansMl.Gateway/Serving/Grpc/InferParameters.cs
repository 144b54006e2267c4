using System.Globalization;
using Google.Protobuf.Collections;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving.Grpc.Protocol;
using Choice = OrleansMl.Gateway.Serving.Grpc.Protocol.InferParameter.ParameterChoiceOneofCase;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>Reads known parameters from a gRPC parameter map and ignores the rest.</summary>
internal static class InferParameters
{
    private const string Where = "the request";

    /// <summary>Reads a request's parameters.</summary>
    /// <exception cref="InvalidInputException">A parameter has an invalid type or value.</exception>
    public static RequestParameters Read(MapField<string, InferParameter> parameters)
    {
        var inference = InferenceParameters.None;
        // gRPC outputs are raw by default.
        var isBinary = true;
        foreach (var (name, value) in parameters)
        {
            inference = name switch
            {
                "priority" => inference with
                {
                    Priority = (int)Integer(Where, name, value, int.MaxValue),
                },
                "timeout" => inference with
                {
                    TimeoutMicroseconds = Integer(
                        Where,
                        name,
                        value,
                        RequestParameters.MaxTimeoutMicroseconds
                    ),
                },
                "sequence_id" => inference with { SequenceId = SequenceId(value) },
                "sequence_start" => inference with { SequenceStart = Flag(Where, name, value) },
                "sequence_end" => inference with { SequenceEnd = Flag(Where, name, value) },
                "sequence_step" => inference with
                {
                    SequenceStep = Integer(Where, name, value, long.MaxValue),
                },
                "explain" => inference with
                {
                    Explain = ExplainParameter.OfText(Text(name, value)),
                },
                _ => inference,
            };
            if (name == "binary_data_output")
                isBinary = Flag(Where, name, value);
        }
        return new RequestParameters(inference, isBinary);
    }

    /// <summary>Reads an output's <c>classification</c>: the number of top classes to return, or 0 for the raw tensor.</summary>
    /// <exception cref="InvalidInputException">The value is not a positive integer.</exception>
    public static int Classes(string output, MapField<string, InferParameter> parameters)
    {
        if (!parameters.TryGetValue("classification", out var value))
            return 0;
        var classes = Integer($"output '{output}'", "classification", value, int.MaxValue);
        return classes >= 1
            ? (int)classes
            : throw new InvalidInputException(
                $"output '{output}': expected the parameter 'classification' to be an integer, 1 or more (the number of top classes to return)."
            );
    }

    /// <summary>Rejects tensors stored outside the message.</summary>
    /// <exception cref="RequestException">501: the tensor is in shared memory.</exception>
    public static void RejectSharedMemory(
        string tensor,
        MapField<string, InferParameter> parameters
    )
    {
        if (parameters.ContainsKey("shared_memory_region"))
            throw RequestException.Unsupported(
                $"{tensor}: shared memory is not supported; send and receive tensors in the message."
            );
    }

    private static long Integer(string where, string name, InferParameter value, long most)
    {
        var number = value.ParameterChoiceCase switch
        {
            Choice.Int64Param => value.Int64Param,
            Choice.Uint64Param when value.Uint64Param <= long.MaxValue => (long)value.Uint64Param,
            _ => -1,
        };
        return number >= 0 && number <= most
            ? number
            : throw new InvalidInputException(
                $"{where}: expected the parameter '{name}' to be an integer from 0 to {most}."
            );
    }

    private static bool Flag(string where, string name, InferParameter value) =>
        value.ParameterChoiceCase == Choice.BoolParam
            ? value.BoolParam
            : throw new InvalidInputException(
                $"{where}: expected the parameter '{name}' to be true or false."
            );

    private static string Text(string name, InferParameter value) =>
        value.ParameterChoiceCase == Choice.StringParam
            ? value.StringParam
            : throw new InvalidInputException(
                $"{Where}: expected the parameter '{name}' to be a string."
            );

    // Clients send 0 or an empty string for requests outside a sequence.
    private static string? SequenceId(InferParameter value) =>
        value.ParameterChoiceCase switch
        {
            Choice.Int64Param when value.Int64Param >= 0 => value.Int64Param == 0
                ? null
                : value.Int64Param.ToString(CultureInfo.InvariantCulture),
            Choice.Uint64Param => value.Uint64Param == 0 ? null : value.Uint64Param.ToString(),
            Choice.StringParam when value.StringParam.Length == 0 => null,
            Choice.StringParam
                when value.StringParam.Length <= RequestParameters.MaxSequenceIdLength =>
                value.StringParam,
            _ => throw new InvalidInputException(
                $"{Where}: expected the parameter 'sequence_id' to be a non-negative integer or a string of at most {RequestParameters.MaxSequenceIdLength} characters."
            ),
        };
}
