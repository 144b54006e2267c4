using Orleans.Streams;
using Orleans.Streams.Core;
using OrleansMl.Client.Typed;

namespace Shop;

public interface IDeliveryFeedGrain : IGrainWithStringKey;

/// <summary>Feeds the stream of delivered orders into the topic that the model learns from.</summary>
[ImplicitStreamSubscription(Names.Deliveries)]
public sealed class DeliveryFeedGrain(ITopic<Order> deliveries)
    : Grain,
        IDeliveryFeedGrain,
        IStreamSubscriptionObserver
{
    public Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) =>
        handleFactory.Create<Order>().ResumeAsync(deliveries.AsObserver(order => $"{order.Id}"));
}
