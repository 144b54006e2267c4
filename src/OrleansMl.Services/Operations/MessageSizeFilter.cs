using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Operations;

/// <summary>
/// Rejects grain calls with oversized arguments. A large message delays others on its connection, and one above the transport limit repeatedly
/// resets it. Large data belongs in the artifact store.
/// </summary>
internal sealed class MessageSizeFilter : IOutgoingGrainCallFilter
{
    /// <summary>The maximum size of a call's arguments.</summary>
    public const long MaxBytes = 4 << 20;

    /// <summary>Checks whether a request is small enough to send to another silo.</summary>
    public static bool Fits(InferenceRequest request) => SizeOf(request) <= MaxBytes;

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        long bytes = 0;
        var count = context.Request.GetArgumentCount();
        for (var i = 0; i < count; i++)
            bytes += SizeOf(context.Request.GetArgument(i));
        return bytes <= MaxBytes || !IsOurs(context.Request.GetInterfaceType())
            ? context.Invoke()
            : throw new InvalidInputException(
                $"The call {context.InterfaceName}.{context.MethodName} to {context.TargetId} is too large: expected arguments of at most {MaxBytes} bytes, got {bytes} bytes. Send fewer rows at a time, or upload large content to the artifact store and pass the artifact's id."
            );
    }

    // The limit does not apply to the grains of an application that hosts OrleansMl.
    private static bool IsOurs(Type grain) =>
        grain.Namespace?.StartsWith("OrleansMl.", StringComparison.Ordinal) is true;

    private static long SizeOf(object? argument) =>
        argument switch
        {
            InferenceRequest request => request.Inputs.Sum(input => (long)input.Data.Length),
            byte[] bytes => bytes.LongLength,
            ReadOnlyMemory<byte> memory => memory.Length,
            string text => text.Length,
            _ => 0,
        };
}
