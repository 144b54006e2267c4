using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed;

/// <summary>Registers models that keep learning. They need the <see cref="OrleansMlContext"/> of <c>AddOrleansMl</c> or <c>AddOrleansMlClient</c>.</summary>
[RequiresDynamicCode("Reads row types by reflection.")]
[RequiresUnreferencedCode("Reads row types by reflection.")]
public static class ModelServiceCollectionExtensions
{
    /// <summary>
    /// Registers a model that learns from its reported outcomes, and its <see cref="IPredictor{TRow, TLabel}"/> as <c>AddPredictor</c> does.
    /// After the host has started, it trains a version unless this class and these options were trained before, and turns continuous
    /// training on. Failures are logged and retried. Outside a silo, the caller needs the role operator.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="label">The property to predict, which is never an input.</param>
    /// <param name="rows">Returns the rows for the first training, as a collection or an Entity Framework query. It gets a scope of its own, and is called only to train.</param>
    /// <param name="options">The options of training and of the loop.</param>
    /// <exception cref="InvalidInputException">The name, the label or an option is invalid, or the name is already registered.</exception>
    /// <example>
    /// <code>
    /// services.AddModel("late-orders", order => order.Late, scope => scope.GetRequiredService&lt;ShopDb&gt;().Orders, new() { Key = order => order.Id });
    /// </code>
    /// </example>
    public static IServiceCollection AddModel<TRow, TLabel>(
        this IServiceCollection services,
        string model,
        Expression<Func<TRow, TLabel>> label,
        Func<IServiceProvider, IEnumerable<TRow>> rows,
        ModelOptions<TRow, TLabel>? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(rows);
        options ??= new();

        // Wrong options fail now. The inputs are final only once all models of the class are registered.
        var checkedLabel = new ModelDefinition<TRow, TLabel>(model, label, options).Label;
        return services
            .AddWithSetup<IPredictor<TRow, TLabel>>(model, provider =>
            {
                var training = options.Training with { OtherLabels = RegisteredLabel.Of(provider) };
                var registered = new RegisteredModel<TRow, TLabel>(
                    provider,
                    new(model, label, options with { Training = training }),
                    rows
                );
                return (registered, registered.Setup);
            })
            .AddSingleton(new RegisteredLabel(model, typeof(TRow), checkedLabel.Name));
    }

    /// <summary>
    /// Registers a model that has no training rows. The <c>Rule</c> of the options predicts from the first request, its outcomes become the
    /// training rows, and a model takes over once it clearly beats the rule.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="label">The property to predict, which is never an input.</param>
    /// <param name="options">The rule, and the options of training and of the loop.</param>
    /// <exception cref="InvalidInputException">The name, the label or an option is invalid, or the name is already registered.</exception>
    /// <example>
    /// <code>
    /// services.AddModel("late-orders", (Order order) => order.Late, new() { Key = order => order.Id, Rule = order => order.Km > 500 });
    /// </code>
    /// </example>
    [OverloadResolutionPriority(1)]
    public static IServiceCollection AddModel<TRow, TLabel>(
        this IServiceCollection services,
        string model,
        Expression<Func<TRow, TLabel>> label,
        ModelOptions<TRow, TLabel> options
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddModel(model, label, _ => [], options);
    }

    /// <summary>
    /// Registers a recommender that learns from its topic, as an <see cref="IRecommender{TUser, TItem}"/> with the model's name as its key,
    /// and that topic as <c>AddTopic</c> does. It is trained, and its continuous training is turned on, in the same way as by <c>AddModel</c>.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="user">The property that identifies a user or a session.</param>
    /// <param name="item">The property that identifies an item.</param>
    /// <param name="rows">Returns the events for the first training. It gets a scope of its own, and is called only to train.</param>
    /// <param name="options">The time, the topic of new events, and other settings.</param>
    /// <exception cref="InvalidInputException">The name, a property or an option is invalid, or the name is already registered.</exception>
    /// <example>
    /// <code>
    /// services.AddRecommender("shop", each => each.CustomerId, each => each.Sku, scope => scope.GetRequiredService&lt;ShopDb&gt;().Purchases);
    /// </code>
    /// </example>
    public static IServiceCollection AddRecommender<TRow, TUser, TItem>(
        this IServiceCollection services,
        string model,
        Expression<Func<TRow, TUser>> user,
        Expression<Func<TRow, TItem>> item,
        Func<IServiceProvider, IEnumerable<TRow>> rows,
        RecommenderOptions<TRow>? options = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(rows);
        var definition = new RecommenderDefinition<TRow, TUser, TItem>(
            model,
            user,
            item,
            options ?? new()
        );
        var topic = definition.Topic;
        services.AddWithSetup<IRecommender<TUser, TItem>>(model, provider =>
        {
            var registered = new RegisteredRecommender<TRow, TUser, TItem>(
                provider,
                definition,
                rows
            );
            return (registered, registered.Setup);
        });
        services.TryAddKeyedSingleton<ITopic<TRow>>(topic, (provider, _) =>
            new Topic<TRow>(provider.GetRequiredService<OrleansMlContext>().Cluster, topic)
            {
                IsCreatedOnDemand = true,
            }
        );
        return services.AddTopic<TRow>(topic);
    }

    /// <summary>Registers a model's service, whose setup begins once the host has started.</summary>
    private static IServiceCollection AddWithSetup<TService>(
        this IServiceCollection services,
        string model,
        Func<IServiceProvider, (TService Service, BackgroundSetup Setup)> create
    )
        where TService : class
    {
        if (services.Any(each => Is<ModelStartup>(each, model)))
            throw new InvalidInputException(
                $"The model '{model}' was registered twice. Give each model its own name."
            );

        // A plain predictor would never train. A fake is an instance, and stays.
        foreach (
            var plain in services
                .Where(each => Is<TService>(each, model))
                .Where(each => each.KeyedImplementationFactory is not null)
                .ToList()
        )
            services.Remove(plain);

        services.AddKeyedSingleton(model, (provider, _) =>
            new ModelStartup(() => provider.GetRequiredKeyedService<TService>(model))
        );
        services.TryAddKeyedSingleton(model, (provider, _) =>
        {
            var (service, setup) = create(provider);
            provider.GetRequiredKeyedService<ModelStartup>(model).SetUp = setup.RunAsync;
            return service;
        });
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<TService>(model));
        return services.AddSingleton<IHostedService>(provider =>
        {
            RegisteredLabel.ShareWithContext(provider);
            return provider.GetRequiredKeyedService<ModelStartup>(model);
        });
    }

    private static bool Is<TService>(ServiceDescriptor service, string model) =>
        service.ServiceType == typeof(TService) && model.Equals(service.ServiceKey);
}
