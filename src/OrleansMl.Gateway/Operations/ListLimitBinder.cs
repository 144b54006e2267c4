using Google.Protobuf;
using Grpc.Core;

namespace OrleansMl.Gateway.Operations;

/// <summary>Binds a gRPC service's methods so that each message passes <see cref="ProtobufLists"/>. An interceptor would see it only once it is parsed.</summary>
internal sealed class ListLimitBinder(ServiceBinderBase inner) : ServiceBinderBase
{
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        UnaryServerMethod<TRequest, TResponse>? handler
    ) => inner.AddMethod(Limit(method), handler);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        ClientStreamingServerMethod<TRequest, TResponse>? handler
    ) => inner.AddMethod(Limit(method), handler);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        ServerStreamingServerMethod<TRequest, TResponse>? handler
    ) => inner.AddMethod(Limit(method), handler);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        DuplexStreamingServerMethod<TRequest, TResponse>? handler
    ) => inner.AddMethod(Limit(method), handler);

    private static Method<TRequest, TResponse> Limit<TRequest, TResponse>(
        Method<TRequest, TResponse> method
    )
    {
        var type = ((IMessage)Activator.CreateInstance<TRequest>()!).Descriptor;
        var parse = method.RequestMarshaller.ContextualDeserializer;
        return new(
            method.Type,
            method.ServiceName,
            method.Name,
            Marshallers.Create(method.RequestMarshaller.ContextualSerializer, CheckAndParse),
            method.ResponseMarshaller
        );

        TRequest CheckAndParse(DeserializationContext message)
        {
            if (message.PayloadLength > ListLimits.MaxItems)
                ProtobufLists.Check(message.PayloadAsReadOnlySequence(), type);
            return parse(message);
        }
    }
}
