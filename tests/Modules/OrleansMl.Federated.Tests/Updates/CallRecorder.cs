using System.Collections.Concurrent;
using Orleans.Serialization;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Keeps every argument and result of the silos' grain calls, as bytes.</summary>
internal sealed class CallRecorder(Serializer serializer, ConcurrentQueue<byte[]> seen)
    : IIncomingGrainCallFilter
{
    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var own = context
            .Request.GetInterfaceType()
            .FullName!.StartsWith("OrleansMl.", StringComparison.Ordinal);
        for (var i = 0; own && i < context.Request.GetArgumentCount(); i++)
            Keep(context.Request.GetArgument(i));
        await context.Invoke();
        if (own)
            Keep(context.Result);
    }

    private void Keep(object? value)
    {
        if (value is not (null or CancellationToken))
            seen.Enqueue(serializer.SerializeToArray(value));
    }
}
