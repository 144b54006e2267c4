using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Tests.Serving.Pipelines;
using OrleansMl.Core.Tests.Serving.Traffic;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Recommendations;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Stages;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Core.Tests.Serving;

public sealed class RequestStagesTests : IVersionPredictor, IInferenceObserver, IDisposable
{
    private const string Model = "shop";

    private readonly PipelineWorld _world = new();
    private readonly AddingRuntime _runtime = new();
    private readonly ServiceProvider _services;
    private readonly ModelRoutes _routes;
    private readonly ModelPredictor _models;
    private InferenceRequest? _received;
    private InferenceCall _observed;

    public RequestStagesTests()
    {
        _services = new ServiceCollection()
            .AddKeyedSingleton<ITaskRuntime>("ranking", _runtime)
            .AddKeyedSingleton<ITaskRuntime, RecommendationRuntime>("recommendation")
            .BuildServiceProvider();
        var signatures = new ModelSignatures(_world.Source);
        _routes = new(
            _world.Source,
            Options.Create(new RoutingOptions()),
            _world.Time,
            NullLogger<ModelRoutes>.Instance
        );
        _models = new(
            _routes,
            this,
            TrafficWorld.Router(_world.Time),
            [this],
            signatures: signatures,
            stages: new(signatures, new(_services))
        );
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_plain_version_has_no_stages_and_gets_the_request_as_it_was_sent()
    {
        AddVersion(task: null, Input("x"));
        var request = Request(Texts("x", "a"));

        await PredictAsync(request);

        Assert.Same(request, _received);
        Assert.Empty((await _routes.GetAsync(Model, Cancel)).Stages[1]);
    }

    [Fact]
    public async Task The_stage_of_a_task_completes_requests_and_responses_and_is_created_once_per_route()
    {
        AddVersion("ranking", Input("x"));

        await PredictAsync(Request(Texts("x", "a")));
        var response = await PredictAsync(Request(Texts("x", "a")));

        Assert.Equal(["x", "added"], _received!.Inputs.Select(input => input.Name));
        Assert.Equal("finished", response.Id);
        Assert.Equal(1, _runtime.Created);
    }

    [Fact]
    public async Task A_new_policy_gives_a_route_new_stages()
    {
        AddVersion("recommendation", Input("history"));
        await PredictAsync(Request(Texts("history", "[]")));
        Assert.Single(_received!.Inputs);

        SetPolicy(new() { Withdrawn = ["sold"] });
        await PredictAsync(Request(Texts("history", "[]")));

        Assert.Equal(
            """["sold"]""",
            Assert.Single(ElementTexts.Of(_received.Inputs[^1], areDates: false))
        );
    }

    [Fact]
    public async Task An_image_in_base64_reaches_the_version_as_bytes()
    {
        byte[] file = [0xFF, 0xD8, 0, 1];
        AddVersion(task: null, Input("photo") with { Kind = ColumnKind.ImageFile });

        await PredictAsync(Request(Texts("photo", Convert.ToBase64String(file))));

        Assert.Equal(file, Assert.Single(TensorValues.Elements(_received!.Inputs[0])).ToArray());
    }

    [Fact]
    public async Task A_candidate_input_reaches_the_observers_and_a_request_without_one_skips_the_stages()
    {
        AddVersion(task: null, Input("x"));
        SetPolicy(new() { Retraining = new() { CandidateInputs = ["region"] } });
        var plain = Request(Texts("x", "a"));

        await PredictAsync(plain);
        Assert.Same(plain, _received);

        await PredictAsync(Request(Texts("x", "a"), Texts("region", "north")));
        Assert.Equal("x", Assert.Single(_received!.Inputs).Name);
        Assert.Equal("region", Assert.Single(_observed.Kept!).Column);
    }

    public void Dispose() => _services.Dispose();

    ValueTask<InferenceResponse> IVersionPredictor.PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        _received = request;
        return new(
            new InferenceResponse
            {
                Model = version.Name,
                Version = version.Version,
                Outputs = [],
            }
        );
    }

    ValueTask IVersionPredictor.LoadAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => ValueTask.CompletedTask;

    void IInferenceObserver.OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    ) => _observed = route.Call;

    private static TensorSignature Input(string name) => PipelineWorld.Tensor(name, "BYTES", -1, 1);

    private static InferenceTensor Texts(string name, string value) =>
        new()
        {
            Name = name,
            Datatype = "BYTES",
            Shape = [1, 1],
            Data = TensorValues.OfTexts([value]),
        };

    private static InferenceRequest Request(params InferenceTensor[] inputs) =>
        new() { Inputs = inputs };

    private void AddVersion(string? task, TensorSignature input) =>
        _world.AddVersion(
            Model,
            new()
            {
                Inputs = [input],
                Outputs = [PipelineWorld.Tensor("y", "FP32", -1)],
                Objective = task,
            },
            pipeline: null
        );

    private void SetPolicy(ServingPolicy policy)
    {
        _world.Source.Policies[Model] = new()
        {
            Model = Model,
            Revision = 1,
            Policy = policy,
        };
        _routes.Invalidate(Model);
    }

    private ValueTask<InferenceResponse> PredictAsync(InferenceRequest request) =>
        _models.PredictAsync(new InferenceCall(Model, ""), request, Cancel);

    private sealed class AddingRuntime : ITaskRuntime, IRequestStage
    {
        public int Created { get; private set; }

        public IRequestStage CreateStage(ModelSignature signature, ServingPolicy policy)
        {
            Created++;
            return this;
        }

        public ValueTask<PreparedCall> PrepareAsync(
            PreparedCall call,
            CancellationToken cancellationToken
        ) => new(call with { Request = Request([.. call.Request.Inputs, Texts("added", "b")]) });

        public InferenceResponse Finish(in PreparedCall call, InferenceResponse response) =>
            response with
            {
                Id = "finished",
            };
    }
}
