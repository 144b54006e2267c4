using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed.Lifecycle;

namespace OrleansMl.Client.Typed;

/// <summary>Registers predictors and topics. They need the <see cref="OrleansMlContext"/> of <c>AddOrleansMl</c> or <c>AddOrleansMlClient</c>.</summary>
[RequiresDynamicCode("Reads row types by reflection.")]
[RequiresUnreferencedCode("Reads row types by reflection.")]
public static class PredictorServiceCollectionExtensions
{
    /// <summary>
    /// Registers an <see cref="IPredictor{TRow, TLabel}"/> with the model's name as its key. The first one of its types also needs no key.
    /// If no approved version fits the class at startup, it logs a warning, because the application may be about to train one. To fail
    /// instead, call <see cref="IPredictor{TRow, TLabel}.CheckAsync"/>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="model">The model's name.</param>
    /// <param name="label">The predicted property.</param>
    /// <param name="options">The version or alias, a fixed routing key and the timeout.</param>
    /// <param name="routingKey">The property, such as a customer's ID, whose rows stay with one version in a split or a canary release.</param>
    public static IServiceCollection AddPredictor<TRow, TLabel>(
        this IServiceCollection services,
        string model,
        Expression<Func<TRow, TLabel>>? label = null,
        InferenceCallOptions? options = null,
        Expression<Func<TRow, object?>>? routingKey = null
    )
    {
        if (label is not null)
            services.AddSingleton(
                new RegisteredLabel(model, typeof(TRow), RowType.Select(label).Name)
            );
        services.TryAddKeyedSingleton(model, (provider, _) =>
            provider
                .GetRequiredService<OrleansMlContext>()
                .Predictor(model, label, options, routingKey)
        );
        services.TryAddSingleton(provider =>
            provider.GetRequiredKeyedService<IPredictor<TRow, TLabel>>(model)
        );
        return services.AddSingleton<IHostedService>(provider =>
        {
            RegisteredLabel.ShareWithContext(provider);
            return new PredictorCheck(
                model,
                provider.GetRequiredKeyedService<IPredictor<TRow, TLabel>>(model).CheckAsync,
                provider.GetService<Microsoft.Extensions.Logging.ILogger<PredictorCheck>>()
            );
        });
    }

    /// <summary>Registers an <see cref="ITopic{TRow}"/> with the topic's name as its key. The first one of its type also needs no key.</summary>
    public static IServiceCollection AddTopic<TRow>(this IServiceCollection services, string topic)
    {
        services.TryAddKeyedSingleton(topic, (provider, _) =>
            provider.GetRequiredService<OrleansMlContext>().Topic<TRow>(topic)
        );
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<ITopic<TRow>>(topic));
        return services;
    }
}
