using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Events;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Events;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Events;

public static class EventsRegistration
{
    /// <summary>
    /// Adds this silo's event consumers, configured by <see cref="EventConsumerOptions"/>. Call it after adding the silo, so that
    /// consumers start after the silo and stop before it. Requires Core's topics, consumer groups, signals and JSON formats.
    /// </summary>
    public static IServiceCollection AddOrleansMlEvents(this IServiceCollection services)
    {
        services.AddCheckedOptions<EventConsumerOptions>(EventConsumerOptions.Section);
        services.AddSingleton<IEventHandler, InferenceEventHandler>();
        services.AddSingleton<IEventHandler, FlowEventHandler>();
        services.AddSingleton<EventConsumers>();
        services.AddHostedService(p => p.GetRequiredService<EventConsumers>());
        services.AddSingleton<DeletionRule, TopicRule>();
        services.AddSingleton<UsageSource, SubscriptionUsages>();
        return services;
    }
}
