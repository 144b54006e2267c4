using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Rankings;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Rankings;

/// <summary>Orders a list of candidates by a model's scores.</summary>
internal static class RankEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .WithTags("Predictions")
            .Needs(OperationAccess.Predict);
        models
            .MapPost("/{model}/rank", (string model, HttpContext context) =>
                RankAsync(model, "", context)
            )
            .WithName("rankWithModel")
            .WithSummary("Rank a list of candidates")
            .TakesBody(typeof(RankBody))
            .Produces<RankResponse>();
        models
            .MapPost("/{model}/versions/{reference}/rank", RankAsync)
            .WithName("rankWithModelVersion")
            .WithSummary("Rank a list of candidates with a specific version")
            .TakesBody(typeof(RankBody))
            .Produces<RankResponse>();
    }

    private static async Task<RankResponse> RankAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var body = await RequestBodies.ReadJsonAsync<RankBody>(
            context,
            context.Options.MaxInferenceBytes
        );
        if (body.Top < 1)
            throw new InvalidInputException($"top: expected at least 1, got {body.Top}.");

        var service = context.RequestServices.GetRequiredService<InferenceService>();
        var route = await service.RouteAsync(model, reference, context);
        var signature = await context
            .RequestServices.GetRequiredService<ModelSignatures>()
            .OfCallersAsync(route.Version, context.RequestAborted);
        var rows = ReadRows(body, signature, context.Options);

        var response = await service.RunAsync(
            route,
            new InferenceRequest { Inputs = rows.Inputs },
            bodyBytes: -1,
            context
        );
        var scores = PredictedValues.Read(signature, response.Outputs);
        response.Release();
        if (scores.Count != body.Candidates.Count || scores.Any(score => score.Label is not null))
            throw new InvalidInputException(
                $"{route.Version} does not predict one number per candidate; train a model with 'type: ranking'."
            );

        var ranking = scores
            .Select((score, i) => new RankedCandidate { Index = i, Score = score.Number!.Value })
            .OrderByDescending(each => each.Score);
        List<string> warnings =
        [
            .. rows
                .Unseen.GroupBy(note => (note.Column, note.IsMissing))
                .Select(notes =>
                    notes.First().IsImplausible || notes.Key.IsMissing
                        ? $"{notes.First().DescribeUnseen()}."
                        : $"'{notes.Key.Column}' has a category that training did not see in {Plurals.Count(notes.Count(), "candidate")}, such as '{notes.First().Text}'."
                ),
        ];
        return new RankResponse
        {
            Model = route.Version.Name,
            Version = response.Version,
            Ranking = [.. ranking.Take(body.Top ?? int.MaxValue)],
            Features = response.Features,
            PredictionId = response.PredictionId?.ToString(),
            Warnings = warnings.Count > 0 ? warnings : null,
        };
    }

    /// <summary>Parses each candidate together with the context, as the instances of a prediction.</summary>
    private static ParsedInstances ReadRows(
        RankBody body,
        ModelSignature signature,
        GatewayOptions limits
    )
    {
        if (
            body.Candidates.Count < 1
            || body.Candidates.Count > limits.MaxInstances
            || body.Candidates.Contains(null!)
        )
            throw new InvalidInputException(
                $"candidates: expected 1 to {limits.MaxInstances} objects, got {body.Candidates.Count(each => each is not null)}."
            );

        var shared = body.Context ?? new Dictionary<string, JsonElement>();
        if (
            body
                .Candidates.SelectMany(candidate => candidate.Keys)
                .FirstOrDefault(shared.ContainsKey) is
            { } repeated
        )
            throw new InvalidInputException(
                $"'{repeated}' is given in the context and in a candidate; remove one of them."
            );
        if (
            (long)JsonSerializer.SerializeToUtf8Bytes(shared).Length * body.Candidates.Count
            > limits.MaxInferenceBytes
        )
            throw new InvalidInputException(
                $"The context, repeated for each candidate, exceeds the limit of {limits.MaxInferenceBytes:N0} bytes. Send fewer candidates."
            );

        var json = JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                instances = body.Candidates.Select(candidate =>
                    shared.Concat(candidate).ToDictionary()
                ),
            }
        );
        // The memory is left to the collector, since a batch may still read it after a failure.
        return InstanceReader.Read(
            json,
            signature,
            limits.MaxInstances,
            new TensorMemory(),
            new InstanceNames("candidates")
        );
    }
}
