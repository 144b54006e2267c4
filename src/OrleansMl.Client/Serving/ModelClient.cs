using System.Collections.Concurrent;
using System.Text.Json;
using OrleansMl.Client.Models;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Serving.Rankings;
using OrleansMl.Contracts.Serving.Recommendations;
using static System.FormattableString;

namespace OrleansMl.Client.Serving;

/// <summary>Requests predictions from one model. The client is thread-safe. Reuse one instance to avoid fetching the model's signature again.</summary>
public sealed partial class ModelClient : IModelClient
{
    private readonly GatewayTransport _transport;
    private readonly IInferenceClient _inference;
    private readonly InferenceCallOptions _options;
    private readonly ModelsClient _models;
    private readonly ConcurrentDictionary<int, ModelSignature> _signatures = new();
    private volatile ModelSignature? _current;

    internal ModelClient(
        GatewayTransport transport,
        IInferenceClient inference,
        ModelsClient models,
        string name,
        string? reference
    )
    {
        _transport = transport;
        _inference = inference;
        _options = new InferenceCallOptions { Reference = reference };
        _models = models;
        Name = name;
        Reference = reference;
    }

    /// <summary>The model's name.</summary>
    public string Name { get; }

    /// <summary>
    /// The version, given as a version number, an alias or <c>latest</c>. By default, the model's traffic policy chooses the version.
    /// A model without a traffic policy uses the alias <c>champion</c>. If that alias is not set either, the newest version is used.
    /// </summary>
    public string? Reference { get; }

    private string? Target { get; init; }

    private bool IsUnmonitored { get; init; }

    private string? ExplainQuery { get; init; }

    /// <summary>
    /// Returns a client for scoring files and datasets that include a ground-truth column. Use it if the model was imported without column names.
    /// Such a model reads columns by position, so it would otherwise mistake the ground truth for an input.
    /// </summary>
    /// <param name="column">The column with the true values.</param>
    public ModelClient WithTarget(string column) =>
        new(_transport, _inference, _models, Name, Reference)
        {
            Target = column,
            IsUnmonitored = IsUnmonitored,
            ExplainQuery = ExplainQuery,
        };

    IModelClient IModelClient.WithTarget(string column) => WithTarget(column);

    /// <summary>
    /// Returns a client that scores files and datasets without recording their rows in monitoring or the payload log. Use this client for
    /// rows that are not live traffic. You need the <c>train</c> permission to skip monitoring. Without it, the rows are scored and monitored as usual.
    /// Only files and datasets can skip monitoring.
    /// </summary>
    public ModelClient WithUnmonitoredTables() =>
        new(_transport, _inference, _models, Name, Reference)
        {
            Target = Target,
            IsUnmonitored = true,
            ExplainQuery = ExplainQuery,
        };

    IModelClient IModelClient.WithUnmonitoredTables() => WithUnmonitoredTables();

    /// <summary>
    /// Returns a client that adds an explanation to each prediction when it scores a file or dataset. A CSV result gains the columns
    /// <c>explained_class</c> (for a classifier), <c>explained_value</c>, <c>base_value</c> and one <c>contribution_COLUMN</c> per input.
    /// </summary>
    /// <param name="explain">The explanation method and its options.</param>
    public ModelClient WithExplainedTables(ExplanationRequest explain)
    {
        ArgumentNullException.ThrowIfNull(explain);
        return new(_transport, _inference, _models, Name, Reference)
        {
            Target = Target,
            IsUnmonitored = IsUnmonitored,
            ExplainQuery = JsonSerializer.Serialize(explain, ResponseJson.Options),
        };
    }

    IModelClient IModelClient.WithExplainedTables(ExplanationRequest explain) =>
        WithExplainedTables(explain);

    /// <summary>Runs the model on input tensors, whose names must match the model's signature.</summary>
    /// <param name="inputs">One tensor for each of the model's inputs, with the batch as the first dimension.</param>
    /// <param name="outputs">The names of the outputs to return. If no names are given, all outputs are returned.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The model name or version is invalid.</exception>
    /// <exception cref="OrleansMlException">
    /// A tensor's name, type or shape is wrong (<c>invalid_input</c>), the model does not exist, the request queue is full, or the cluster
    /// did not respond.
    /// </exception>
    public Task<InferenceResponse> PredictAsync(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string>? outputs = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(inputs);
        return _inference.InferAsync(
            Name,
            new InferenceRequest { Inputs = inputs, Outputs = outputs ?? [] },
            _options,
            cancellationToken
        );
    }

    /// <summary>Classifies images. The model must have a single input of type UINT8, because the pixels are sent unchanged.</summary>
    /// <exception cref="InvalidInputException">The model's input is not an image, or the images have the wrong number of pixels.</exception>
    /// <exception cref="InvalidOperationException">The model is not a classifier.</exception>
    /// <exception cref="OrleansMlException">The model does not exist, the request queue is full, or the cluster did not respond.</exception>
    public async Task<ClassificationResponse> PredictAsync(
        ImageBatch images,
        CancellationToken cancellationToken = default
    )
    {
        var signature = _current ?? await LoadSignatureAsync(cancellationToken);
        InferenceResponse response;
        try
        {
            response = await PredictAsync(
                [ImageTensor(signature, images)],
                null,
                cancellationToken
            );
        }
        catch (OrleansMlException e) when (e.Code == OrleansMlErrorCodes.InvalidInput)
        {
            // The alias may have moved to a version with other inputs since the signature was read.
            var now = await LoadSignatureAsync(cancellationToken);
            if (SameInputs(now, signature))
                throw;
            response = await PredictAsync([ImageTensor(now, images)], null, cancellationToken);
        }
        var servedSignature = await GetSignatureAsync(response.Version, cancellationToken);
        return new ClassificationResponse(
            response.Model,
            response.Version,
            ClassOutputs.Labels(servedSignature),
            ClassOutputs.Read(servedSignature, response.Outputs, images.Count)
        );
    }

    /// <summary>
    /// Requests predictions for examples, each given as a dictionary from feature name to value. Each of the model's features needs one
    /// value: a number, string, boolean or array of numbers. Pass an image file as a byte array.
    /// </summary>
    /// <exception cref="OrleansMlException">
    /// A feature is missing, unknown or of the wrong type (<c>invalid_input</c>). The exception is also thrown if the model does not exist,
    /// the request queue is full or the cluster does not respond.
    /// </exception>
    public Task<PredictionResponse> PredictAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(instances);
        return Path("api/v1/models")
            .Add("predict")
            .PostAsync<PredictionResponse>(
                GatewayContent.Json(new Dictionary<string, object> { ["instances"] = instances }),
                cancellationToken
            );
    }

    /// <summary>
    /// Returns predictions together with their explanations. Each prediction gains the outputs <c>explanation_value</c>,
    /// <c>explanation_base</c> and <c>explanation_target</c>. Each feature's contribution is in an output named <c>explanation_FEATURE</c>.
    /// A vector feature gets one contribution per element, and an image gets one per patch.
    /// </summary>
    /// <exception cref="OrleansMlException">The prediction failed, or the explanation request is invalid or too expensive to compute (<c>invalid_input</c>).</exception>
    public Task<PredictionResponse> ExplainAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        ExplanationRequest explain,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(instances);
        ArgumentNullException.ThrowIfNull(explain);
        return Path("api/v1/models")
            .Add("predict")
            .PostAsync<PredictionResponse>(
                GatewayContent.Json(new { parameters = new { explain }, instances }),
                cancellationToken
            );
    }

    /// <summary>Computes interventional SHAP values. They are exact for tree and linear models, and estimated by sampling for other models.</summary>
    /// <param name="instances">The rows to explain.</param>
    /// <param name="background">The background data against which rows are explained: 1 to 1,000 rows, such as a random sample of the training data.</param>
    /// <param name="options">The output and the class to explain, or null to use the defaults.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">A row or an option is invalid, or the request is too expensive to compute (<c>invalid_input</c>).</exception>
    public Task<ShapResponse> ComputeShapValuesAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> background,
        ShapOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(instances);
        ArgumentNullException.ThrowIfNull(background);
        return Path("api/v1/models")
            .Add("shap")
            .PostAsync<ShapResponse>(
                GatewayContent.Json(
                    new
                    {
                        instances,
                        background,
                        options,
                    }
                ),
                cancellationToken
            );
    }

    /// <summary>Forecasts the next steps of a series.</summary>
    /// <param name="request">The series and the steps.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">The model is not a forecast, or the request does not fit it (<c>invalid_input</c>).</exception>
    public Task<SeriesForecast> ForecastAsync(
        ForecastRequest request,
        CancellationToken cancellationToken = default
    ) =>
        Path("api/v1/models")
            .Add("forecast")
            .PostAsync<SeriesForecast>(GatewayContent.Json(request), cancellationToken);

    /// <summary>Returns the best items for a user, a history or both.</summary>
    /// <param name="request">The user or the history, and the filters.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">The model is not a recommender, or the request is invalid (<c>invalid_input</c>).</exception>
    public Task<RecommendationResponse> RecommendAsync(
        RecommendationRequest request,
        CancellationToken cancellationToken = default
    ) =>
        Path("api/v1/models")
            .Add("recommend")
            .PostAsync<RecommendationResponse>(GatewayContent.Json(request), cancellationToken);

    /// <summary>Orders candidates by the model's scores. Features are looked up by the keys in the context and the candidates.</summary>
    /// <param name="context">The values that all candidates share.</param>
    /// <param name="candidates">Each candidate's own values.</param>
    /// <param name="top">The number of best candidates to return; null for all.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">A candidate is invalid (<c>invalid_input</c>).</exception>
    public Task<RankResponse> RankAsync(
        IReadOnlyDictionary<string, object?> context,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> candidates,
        int? top = null,
        CancellationToken cancellationToken = default
    ) =>
        Path("api/v1/models")
            .Add("rank")
            .PostAsync<RankResponse>(
                GatewayContent.Json(
                    new
                    {
                        context,
                        candidates,
                        top,
                    }
                ),
                cancellationToken
            );

    /// <summary>
    /// Scores the rows of a file in any format that dataset imports support. The file and the predictions are streamed, not loaded into
    /// memory, so they can be of any size.
    /// </summary>
    /// <param name="open">A function that opens the file. The client calls the function again for each retry.</param>
    /// <param name="name">The file name to show in error messages.</param>
    /// <param name="options">Parsing options that override the detected ones.</param>
    /// <param name="asLines">Whether to return one JSON object per row instead of CSV.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">
    /// The file can't be read or lacks a column that the model needs (<c>invalid_input</c>), the model does not exist, or the cluster did
    /// not respond.
    /// </exception>
    public async Task<FileAnswers> PredictFileAsync(
        Func<Stream> open,
        string name,
        TableOptions? options = null,
        bool asLines = false,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(open);
        var path = Path("api/v1/models")
            .Add("predict", "file")
            .With("name", name)
            .With("target", Target)
            .With("unmonitored", IsUnmonitored ? "true" : null)
            .With("explain", ExplainQuery)
            .WithTable(options);
        return await FileAnswers.OfAsync(
            await _transport.SendAsync(
                path.Call(HttpMethod.Post) with
                {
                    Content = () =>
                        new StreamContent(open())
                        {
                            Headers = { ContentType = new("application/octet-stream") },
                        },
                    Accept = asLines ? "application/x-ndjson" : "text/csv",
                    Transfer = true,
                    Streamed = true,
                },
                cancellationToken
            ),
            cancellationToken
        );
    }

    /// <summary>Scores the rows of a dataset that is stored on the cluster, and streams the predictions as one JSON object per row.</summary>
    /// <param name="dataset">The dataset's name.</param>
    /// <param name="version">The dataset's version number, or null for the newest version.</param>
    /// <param name="split">The split to score (<c>train</c>, <c>validation</c> or <c>test</c>), or null to score all rows.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">
    /// The dataset lacks a column that the model needs (<c>invalid_input</c>), the model or dataset does not exist, or the cluster did not
    /// respond.
    /// </exception>
    public async Task<FileAnswers> PredictDatasetAsync(
        string dataset,
        int? version = null,
        string? split = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        var call = Path("api/v1/models")
            .Add("predict", "dataset")
            .With("dataset", dataset)
            .With("version", version)
            .With("split", split)
            .With("target", Target)
            .With("unmonitored", IsUnmonitored ? "true" : null)
            .With("explain", ExplainQuery)
            .Call(HttpMethod.Post) with
        {
            Accept = "application/x-ndjson",
            Transfer = true,
            Streamed = true,
        };
        return await FileAnswers.OfAsync(
            await _transport.SendAsync(call, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Requests a prediction for one example, given as feature values by name.</summary>
    /// <exception cref="OrleansMlException">The method throws the same errors as the overload for several examples.</exception>
    public async Task<Prediction> PredictAsync(
        IReadOnlyDictionary<string, object?> instance,
        CancellationToken cancellationToken = default
    )
    {
        var response = await PredictAsync([instance], cancellationToken);
        return response.Predictions is [var prediction]
            ? prediction
            : throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"'{Name}' returned {response.Predictions.Count} predictions for 1 example."
            );
    }

    /// <summary>Gets the signature of the version currently being served.</summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<ModelSignature> GetSignatureAsync(CancellationToken cancellationToken = default) =>
        LoadSignatureAsync(cancellationToken);

    private async Task<ModelSignature> GetSignatureAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        // Versions never change, so this needs no expiry.
        if (_signatures.TryGetValue(version, out var known))
            return known;
        var snapshot = await _models.GetVersionAsync(
            Name,
            Invariant($"{version}"),
            cancellationToken
        );
        _current = snapshot.Signature;
        _signatures[version] = snapshot.Signature;
        return snapshot.Signature;
    }

    private async Task<ModelSignature> LoadSignatureAsync(CancellationToken cancellationToken)
    {
        var reference = Reference;
        if (reference is null)
        {
            var model = await _models.GetAsync(Name, cancellationToken);
            reference = model.Aliases.TryGetValue("champion", out var champion)
                ? Invariant($"{champion}")
                : Invariant($"{model.LatestVersion}");
        }
        var snapshot = await _models.GetVersionAsync(Name, reference, cancellationToken);
        _signatures[snapshot.Id.Version] = snapshot.Signature;
        _current = snapshot.Signature;
        return snapshot.Signature;
    }

    private InferenceTensor ImageTensor(ModelSignature signature, ImageBatch images)
    {
        if (signature.Inputs is not [{ Datatype: "UINT8", Shape: { Count: >= 2 } shape } input])
            throw new InvalidInputException(
                $"predicting from images requires a model with a single UINT8 image input, but model '{Name}' takes {string.Join(", ", signature.Inputs.Select(i => $"'{i.Name}' ({i.Datatype}, shape [{string.Join(',', i.Shape)}])"))}. Pass tensors or named features instead."
            );
        var pixels = images.Pixels.Length / images.Count;
        var perImage = shape.Skip(1).ToArray();
        // Images of variable size need the tensor form, which gives the shape.
        if (Array.Exists(perImage, d => d < 0) || TensorData.Elements(perImage) != pixels)
            throw new InvalidInputException(
                Invariant(
                    $"model '{Name}' takes images of shape [{string.Join(',', perImage)}], but each image in the request has {pixels} pixel values."
                )
            );

        // Only an imported model has named dimensions, and only such a model can take channels first.
        var data =
            input.Dimensions is not null && perImage is [3 or 4, _, not (1 or 3 or 4)]
                ? images.ToChannelsFirst((int)perImage[0])
                : images.Pixels;
        return TensorData.UInt8(input.Name, data, [images.Count, .. perImage]);
    }

    private static bool SameInputs(ModelSignature a, ModelSignature b) =>
        a.Inputs.Count == b.Inputs.Count
        && a.Inputs.Zip(b.Inputs)
            .All(p =>
                p.First.Name == p.Second.Name
                && p.First.Datatype == p.Second.Datatype
                && p.First.Shape.SequenceEqual(p.Second.Shape)
            );

    private GatewayPath Path(string root)
    {
        var path = _transport.At(root).Add(Name);
        return Reference is null ? path : path.Add("versions", Reference);
    }
}
