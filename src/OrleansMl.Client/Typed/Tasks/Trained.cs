namespace OrleansMl.Client.Typed.Tasks;

/// <summary>The result of training a forecaster, a ranker, a recommender or an anomaly detector.</summary>
/// <typeparam name="TModel">The interface through which the model is called.</typeparam>
/// <param name="Model">The model, which calls the version that is being served.</param>
/// <param name="Result">The run, its notes, and whether its version went live.</param>
public sealed record Trained<TModel>(TModel Model, TrainingResult Result);
