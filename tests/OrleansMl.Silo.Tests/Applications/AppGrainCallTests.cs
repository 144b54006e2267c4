using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>An application's grains on two silos of Orleans' default test cluster.</summary>
public sealed class AppGrainCallTests
{
    private static readonly Dictionary<string, Exception> Errors = ListErrors()
        .ToDictionary(error => $"{error.GetType()} {error.InnerException?.GetType()}");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Alias("test.app")]
    public interface IAppGrain : IGrainWithIntegerKey
    {
        [Alias("throw")]
        Task ThrowAsync(string name);

        [Alias("locate")]
        Task<SiloAddress> LocateAsync();

        [Alias("predict")]
        Task<Prediction<bool>> PredictAsync(bool withGrainCall);
    }

    [Fact]
    public async Task Errors_and_traces_cross_silos_and_the_cluster_leaves_no_files()
    {
        string folder;
        await using (var cluster = new TestClusterBuilder(2).AddOrleansMl().Build())
        {
            await cluster.DeployAsync(Cancel);
            var (first, second) = ((InProcessSiloHandle)cluster.Silos[0], cluster.Silos[1]);
            folder = Path.GetDirectoryName(
                first
                    .SiloHost.Services.GetRequiredService<OrleansMl.Hosting.Applications.AppSettings>()
                    .DataPath
            )!;
            var grains = first.SiloHost.Services.GetRequiredService<IGrainFactory>();

            RequestContext.Set(IPlacementDirector.PlacementHintKey, second.SiloAddress);
            var grain = grains.GetGrain<IAppGrain>(1);
            Assert.Equal(second.SiloAddress, await grain.LocateAsync());
            RequestContext.Clear();

            await CheckErrorsAsync(grain);
            await CheckTracesAsync(grains, grain);
            await CheckStartupAsync(first.SiloHost.Services.GetRequiredService<OrleansMlContext>());
            Assert.True(Directory.Exists(folder));
        }

        Assert.False(Directory.Exists(folder));
    }

    private static async Task CheckErrorsAsync(IAppGrain grain)
    {
        foreach (var (name, sent) in Errors)
        {
            var received = await Assert.ThrowsAsync(sent.GetType(), () => grain.ThrowAsync(name));

            Assert.Equal(sent.Message, received.Message);
            Assert.Equal(sent.InnerException?.Message, received.InnerException?.Message);
            foreach (
                var property in sent.GetType()
                    .GetProperties()
                    .Where(property =>
                        property.DeclaringType == sent.GetType() && sent is not NpgsqlException
                    )
            )
                Assert.Equivalent(property.GetValue(sent), property.GetValue(received));
        }
    }

    private static async Task CheckTracesAsync(IGrainFactory grains, IAppGrain grain)
    {
        await grains
            .GetGrain<IModelImportGrain>("late")
            .ImportOnnxAsync(
                [Path.Combine(AppContext.BaseDirectory, "binary.onnx")],
                cancellationToken: Cancel
            );
        await OrleansMlContext.OverGrains(grains).TrackOutcomesAsync("late", Cancel);
        List<Activity> spans = [];
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "OrleansMl.Serving" or nameof(AppGrain),
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span =>
            {
                lock (spans)
                    spans.Add(span);
            },
        };
        ActivitySource.AddActivityListener(listener);

        foreach (var withGrainCall in new[] { false, true })
        {
            Assert.NotNull((await grain.PredictAsync(withGrainCall)).Id);
            lock (spans)
                Assert.Equal(
                    spans.Last(span => span.DisplayName == "order").TraceId,
                    spans.Last(span => span.DisplayName == "predict late").TraceId
                );
        }
    }

    private static async Task CheckStartupAsync(OrleansMlContext ml)
    {
        await using var services = new ServiceCollection()
            .AddSingleton(ml)
            .AddPredictor<Uri, bool>("late")
            .BuildServiceProvider();
        var check = (Microsoft.Extensions.Hosting.IHostedLifecycleService)
            services.GetRequiredService<Microsoft.Extensions.Hosting.IHostedService>();

        await check.StartedAsync(Cancel);
        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            services.GetRequiredService<IPredictor<Uri, bool>>().CheckAsync(Cancel)
        );

        Assert.Contains("The type Uri has no property for the input Weight", error.Message);
    }

    private static IEnumerable<Exception> ListErrors()
    {
        var types = new[] { typeof(OrleansMlException), typeof(NotFoundException) }
            .SelectMany(type => type.Assembly.GetExportedTypes())
            .Where(type => type.IsSubclassOf(typeof(Exception)));
        foreach (var type in types)
        {
            var error = (Exception)Activator.CreateInstance(type, "It failed.")!;
            foreach (
                var property in type.GetProperties()
                    .Where(property => property.DeclaringType == type && property.CanWrite)
            )
                property.SetValue(
                    error,
                    Sample(
                        Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType
                    )
                );
            yield return error;
        }

        yield return new NpgsqlException("The connection broke.", new IOException("Reset."));
        yield return new UnavailableException(
            "No database.",
            new PostgresException("Read only.", "ERROR", "ERROR", "25006")
        );
        yield return new OrleansMlException(
            "No response.",
            new Polly.Timeout.TimeoutRejectedException("Too slow.")
        );
        yield return new OrleansMlException(
            HttpStatusCode.BadRequest,
            OrleansMlErrorCodes.InvalidConfiguration,
            "Invalid.",
            [
                new()
                {
                    Line = 1,
                    Column = 1,
                    Message = "Missing.",
                },
            ],
            new Grpc.Core.RpcException(new(Grpc.Core.StatusCode.InvalidArgument, "Invalid."))
        );

        static object? Sample(Type type) =>
            type == typeof(string) ? "text"
            : type == typeof(TimeSpan) ? TimeSpan.FromSeconds(3)
            : type == typeof(bool) ? true
            : type == typeof(int) ? 7
            : null;
    }

    public sealed class AppGrain(OrleansMlContext ml) : Grain, IAppGrain
    {
        private static readonly ActivitySource Source = new(nameof(AppGrain));

        public Task ThrowAsync(string name) => Task.FromException(Errors[name]);

        public Task<SiloAddress> LocateAsync() =>
            Task.FromResult(GrainContext.Address.SiloAddress!);

        public async Task<Prediction<bool>> PredictAsync(bool withGrainCall)
        {
            using var span = Source.StartActivity("order");
            var context = withGrainCall ? OrleansMlContext.OverGrains(GrainFactory) : ml;
            return await context
                .Predictor<Parcel, bool>("late")
                .PredictAsync(new(2.5m, 300, "Owl"), CancellationToken.None);
        }
    }

    private sealed record Parcel(decimal Weight, int Distance, string Carrier);
}
