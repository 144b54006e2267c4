using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;

namespace OrleansMl.Testing;

/// <summary>Registers fakes. Each replaces the registration of <c>AddModel</c>, <c>AddPredictor</c>, <c>AddRecommender</c> or <c>AddTopic</c>, whether that comes before or after.</summary>
public static class FakeServiceCollectionExtensions
{
    /// <summary>Registers a model that computes its predictions with a function.</summary>
    public static IServiceCollection AddFakePredictor<TRow, TLabel>(
        this IServiceCollection services,
        string model,
        Func<TRow, TLabel> predict
    ) =>
        services.AddFakePredictor(model, new FakePredictor<TRow, TLabel>(predict) { Name = model });

    /// <summary>Registers a fake that the test keeps, for example to share it between silos and to check its calls.</summary>
    public static IServiceCollection AddFakePredictor<TRow, TLabel>(
        this IServiceCollection services,
        string model,
        FakePredictor<TRow, TLabel> fake
    ) =>
        services
            .AddKeyedSingleton<IPredictor<TRow, TLabel>>(model, fake)
            .AddPredictor<TRow, TLabel>(model);

    /// <summary>Registers a recommender whose lists come from a function. To replace its topic too, call <see cref="AddFakeTopic"/>.</summary>
    public static IServiceCollection AddFakeRecommender<TUser, TItem>(
        this IServiceCollection services,
        string model,
        FakeRecommender<TUser, TItem> fake
    )
        where TItem : notnull
    {
        services.AddKeyedSingleton<IRecommender<TUser, TItem>>(model, fake);
        services.TryAddSingleton(provider =>
            provider.GetRequiredKeyedService<IRecommender<TUser, TItem>>(model)
        );
        return services;
    }

    /// <summary>Registers a topic that keeps its events in memory.</summary>
    public static IServiceCollection AddFakeTopic<TRow>(
        this IServiceCollection services,
        string topic,
        FakeTopic<TRow> fake
    ) => services.AddKeyedSingleton<ITopic<TRow>>(topic, fake).AddTopic<TRow>(topic);
}
