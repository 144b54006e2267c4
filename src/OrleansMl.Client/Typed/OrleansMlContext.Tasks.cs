using System.Linq.Expressions;
using System.Text.Json.Nodes;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed.Forecasts;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Client.Typed.Tasks;
using OrleansMl.Client.Typed.Windows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Typed;

public sealed partial class OrleansMlContext
{
    /// <summary>Trains a model that forecasts time series with intervals. Like <c>TrainAsync</c>, it is safe to call at every start.</summary>
    /// <param name="rows">A collection or an Entity Framework query, which is enumerated once.</param>
    /// <param name="value">The number to forecast.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="options">The task's properties and settings.</param>
    /// <param name="cancellationToken">Cancels the call, which then replaces no version.</param>
    /// <exception cref="InvalidInputException">The name, a property or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the options, or the run failed.</exception>
    public async Task<Trained<IForecaster<TRow>>> TrainForecasterAsync<TRow>(
        IEnumerable<TRow> rows,
        Expression<Func<TRow, object?>> value,
        string model,
        ForecastOptions<TRow> options,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var label = SelectNumber(value, allowsBoolean: false);
        var columns = new ForecastColumns<TRow>(options);
        var predictor = CreatePredictor<TRow, double>(
            model,
            label,
            options: null,
            Forecasts.Forecaster<TRow>.Check
        );
        var result = await TrainTaskAsync(
            rows,
            predictor,
            new(label, options.ToTrainingOptions<TRow>(), columns.Members),
            columns.DescribeOutput(label),
            cancellationToken
        );
        return new(new Forecaster<TRow>(_cluster, predictor), result);
    }

    /// <summary>Trains a model that orders the candidates of a query. Like <c>TrainAsync</c>, it is safe to call at every start.</summary>
    /// <param name="rows">A collection or an Entity Framework query, which is enumerated once.</param>
    /// <param name="relevance">A bool, or a grade from 0 to 30.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="options">The task's properties and settings.</param>
    /// <param name="cancellationToken">Cancels the call, which then replaces no version.</param>
    /// <exception cref="InvalidInputException">The name, a property or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the options, or the run failed.</exception>
    public async Task<Trained<IRanker<TRow>>> TrainRankerAsync<TRow>(
        IEnumerable<TRow> rows,
        Expression<Func<TRow, object?>> relevance,
        string model,
        RankingOptions<TRow> options,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var label = SelectNumber(relevance, allowsBoolean: true);
        var query = RowType.Select(options.Query);
        var training = options.ToTrainingOptions<TRow>() with
        {
            Ignore =
            [
                .. options.Ignore.Where(selector => RowType.Select(selector).Name != query.Name),
            ],
            Splits = new() { Group = query.Column },
        };
        var predictor = CreatePredictor<TRow, double>(
            model,
            label,
            options: null,
            Tasks.Ranker<TRow>.Check
        );
        var result = await TrainTaskAsync(
            rows,
            predictor,
            new(label, training),
            Tasks.Ranker<TRow>.DescribeOutput(label, query),
            cancellationToken
        );
        return new(new Ranker<TRow>(predictor), result);
    }

    /// <summary>Trains a model that finds unusual rows, without labels. Like <c>TrainAsync</c>, it is safe to call at every start.</summary>
    /// <param name="rows">A collection or an Entity Framework query, which is enumerated once.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="options">The task's properties and settings.</param>
    /// <param name="cancellationToken">Cancels the call, which then replaces no version.</param>
    /// <exception cref="InvalidInputException">The name, a property or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the options, or the run failed.</exception>
    public async Task<Trained<IAnomalyDetector<TRow>>> TrainAnomalyDetectorAsync<TRow>(
        IEnumerable<TRow> rows,
        string model,
        AnomalyOptions<TRow>? options = null,
        CancellationToken cancellationToken = default
    )
    {
        options ??= new();
        var label = options.Label is null ? null : RowType.Select(options.Label);
        var training = options.ToTrainingOptions<TRow>() with
        {
            Ignore = options.Ignore,
            UseText = options.UseText,
        };
        var predictor = CreatePredictor<TRow, bool>(
            model,
            label: null,
            options: null,
            Tasks.AnomalyDetector<TRow>.Check
        );
        var result = await TrainTaskAsync(
            rows,
            predictor,
            new(label, training),
            Tasks.AnomalyDetector<TRow>.DescribeOutput(label, options.Rate),
            cancellationToken
        );
        return new(new AnomalyDetector<TRow>(predictor), result);
    }

    /// <summary>Trains a model that recommends items from users' events. Like <c>TrainAsync</c>, it is safe to call at every start.</summary>
    /// <param name="rows">A collection or an Entity Framework query, which is enumerated once.</param>
    /// <param name="user">The property that identifies a user or a session.</param>
    /// <param name="item">The property that identifies an item.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="options">The time, the topic of new events, and other settings.</param>
    /// <param name="cancellationToken">Cancels the call, which then replaces no version.</param>
    /// <exception cref="InvalidInputException">The name, a property or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the options, or the run failed.</exception>
    public async Task<Trained<IRecommender<TUser, TItem>>> TrainRecommenderAsync<
        TRow,
        TUser,
        TItem
    >(
        IEnumerable<TRow> rows,
        Expression<Func<TRow, TUser>> user,
        Expression<Func<TRow, TItem>> item,
        string model,
        RecommenderOptions<TRow>? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        var columns = new RecommenderColumns<TRow>(user, item, options ?? new());
        var result = await TrainClassAsync(
            rows as IAsyncEnumerable<TRow> ?? rows.ToAsyncEnumerable(),
            RequireName(model, nameof(model)),
            // Calls send IDs and no rows, so every version fits the class.
            check: _ => { },
            windows: null,
            columns.Choose(),
            dataset => columns.WriteDocument(model, dataset),
            cancellationToken
        );
        return new(Recommender<TUser, TItem>(model), result);
    }

    /// <summary>Returns an existing recommender, without contacting the cluster.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="reference">A version number or an alias; null to let the traffic policy or the champion decide.</param>
    public IRecommender<TUser, TItem> Recommender<TUser, TItem>(
        string model,
        string? reference = null
    ) =>
        new Recommender<TUser, TItem>(
            _cluster,
            CreatePredictor<object, string>(model, label: null, options: null),
            reference
        );

    /// <summary>Returns an existing forecaster, without contacting the cluster.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="options">The version or alias, the routing key and the timeout. <c>ForecastNextAsync</c> uses only the first.</param>
    public IForecaster<TRow> Forecaster<TRow>(string model, InferenceCallOptions? options = null) =>
        new Forecaster<TRow>(
            _cluster,
            CreatePredictor<TRow, double>(
                model,
                label: null,
                options,
                Forecasts.Forecaster<TRow>.Check
            )
        );

    /// <summary>Returns an existing ranker, without contacting the cluster. A regression can rank too.</summary>
    public IRanker<TRow> Ranker<TRow>(string model, InferenceCallOptions? options = null) =>
        new Ranker<TRow>(
            CreatePredictor<TRow, double>(model, label: null, options, Tasks.Ranker<TRow>.Check)
        );

    /// <summary>Returns an existing anomaly detector, without contacting the cluster.</summary>
    public IAnomalyDetector<TRow> AnomalyDetector<TRow>(
        string model,
        InferenceCallOptions? options = null
    ) =>
        new AnomalyDetector<TRow>(
            CreatePredictor<TRow, bool>(
                model,
                label: null,
                options,
                Tasks.AnomalyDetector<TRow>.Check
            )
        );

    private static RowMember SelectNumber(LambdaExpression selector, bool allowsBoolean)
    {
        var label = RowType.Select(selector);
        return
            label.Kind is ColumnKind.Number or ColumnKind.Integer
            || (allowsBoolean && label.Kind is ColumnKind.Boolean)
            ? label
            : throw new InvalidInputException(
                $"{label.Place} has the type {label.Type.Name}: expected a number{(allowsBoolean ? " or a bool" : "")}."
            );
    }

    private Task<TrainingResult> TrainTaskAsync<TRow, TLabel>(
        IEnumerable<TRow> rows,
        Predictor<TRow, TLabel> predictor,
        TrainingColumns<TRow> columns,
        JsonObject output,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        return TrainClassAsync(
            rows as IAsyncEnumerable<TRow> ?? rows.ToAsyncEnumerable(),
            predictor.Name,
            predictor.Check,
            predictor.Windows,
            columns,
            dataset => TrainingDocument.ForOutput(predictor.Name, dataset, output, columns),
            cancellationToken
        );
    }

    private async Task<TrainingResult> TrainClassAsync<TRow>(
        IAsyncEnumerable<TRow> rows,
        string model,
        Action<ModelDescription> check,
        WindowEvents? windows,
        TrainingColumns<TRow> columns,
        Func<string, string> document,
        CancellationToken cancellationToken
    )
    {
        var options = columns.Options;
        await using var history = windows is null ? null : new WindowHistory(_cluster, windows);
        var request = new TrainingRequest
        {
            Model = model,
            Dataset = options.Dataset ?? model,
            RowClass = Fingerprints.OfClass(typeof(TRow), columns.Label),
            Import = columns.Import,
            Document = document,
            IsSearch = options.Kind is ModelKind.Auto,
            Check = check,
            AlwaysPromote = options.AlwaysPromote,
            ChallengesRule = options.Rule is not null,
            BeforeRun = history is null ? null : history.DeclareAsync,
        };
        return await TrainCoreAsync(
                request,
                rows.Select(WriteAsync),
                columns.Notes,
                columns.Warnings,
                options.TrackOutcomes,
                cancellationToken
            )
            .WithOptionNamesAsync(request.Model, options.Yaml);

        async ValueTask<ReadOnlyMemory<byte>> WriteAsync(TRow row, CancellationToken token)
        {
            var written = columns.Write(row);
            if (history is not null)
                await history.AddAsync(row!, token);
            return written;
        }
    }
}
