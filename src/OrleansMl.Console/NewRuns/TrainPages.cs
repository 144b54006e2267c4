using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Forms;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Search;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.NewRuns;

/// <summary>The form that starts a training run or a search on a dataset.</summary>
internal static class TrainPages
{
    /// <summary>The length of the random part of an ID.</summary>
    public const int CommandIdLength = 12;

    /// <summary>Leaves room for the random part, and for the suffixes of a search's trials and final run.</summary>
    private const int MaxNameLength = 60;

    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/train", context =>
                string.IsNullOrWhiteSpace(context.Request.Query["dataset"])
                    ? Page.WriteAsync<ChooseDataset>(context)
                    : Page.WriteAsync<TrainView>(context)
            )
            .Needs(OperationAccess.SubmitRun)
            .FiltersByProject();
        pages
            .MapPost("/train", StartRunAsync)
            .Needs(OperationAccess.SubmitRun)
            .ChecksProject()
            .Audited("run.submit", "run");
        pages
            .MapPost("/train/search", StartSearchAsync)
            .Needs(OperationAccess.SubmitTask)
            .ChecksProject()
            .Audited("work.submit", "work");
        pages.MapAction("/train/editor", OperationAccess.SubmitRun, TrainEditorForm.DescribeAsync);
    }

    /// <summary>Checks a form as its submission would, and describes the run or the search's first trial.</summary>
    public static async Task<RunCheck> CheckAsync(
        HttpContext context,
        RunSubmission submission,
        TrainingForm form,
        string yaml
    )
    {
        if (form.Type is FormModelType.AutoMl && !Caller.Of(context).Models.All)
            throw RequestException.InsufficientScope(
                "AutoML needs an API key that has access to all models."
            );

        var config =
            form.Type is FormModelType.AutoMl
                ? SearchForm.WriteFirstTrial(yaml, form.Dataset, form.Encoders)
                : yaml;
        await Submissions.AuthorizeAsync(context, "check", RunSubmission.GetUses(config));
        return await submission.CheckAsync(
            config,
            model => Caller.RequireModel(context, model),
            context.RequestAborted
        );
    }

    /// <summary>Returns the ID of a model's new run or search.</summary>
    public static string IdOf(string model, string suffix) =>
        QueryReading.Name(
            $"{model[..Math.Min(model.Length, MaxNameLength)]}-{suffix}",
            "training run"
        );

    private static async Task StartRunAsync(RunSubmission submission, HttpContext context)
    {
        var (form, suffix) = await ReadAsync(context);
        var yaml = form.ToYaml();
        var uses = RunSubmission.GetUses(yaml).ToList();
        var id = await Submissions.AuthorizeAsync(context, IdOf(form.GetModelName(), suffix), uses);

        var run = await submission.SubmitAsync(
            yaml,
            id,
            Caller.Name(context),
            new RunSubmitOptions(),
            model => Caller.RequireModel(context, model),
            context.RequestAborted
        );
        AuditTrail.AddDetail(
            context,
            $"model {run.Spec.Model}, data {run.Spec.Dataset}, from the console",
            $"run/{run.Id}"
        );
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/runs/{run.Id}");
    }

    private static async Task StartSearchAsync(IEnumerable<WorkKind> kinds, HttpContext context)
    {
        var (form, suffix) = await ReadAsync(context);
        var spec = new WorkSpec
        {
            Kind = SearchWork.Kind,
            Document = form.ToYaml(),
            SubmittedBy = Caller.Name(context),
            Again = true,
        };
        var uses = WorkKind
            .Find(kinds, spec.Kind, fromOutside: true)
            .GetUses(spec.Document, [])
            .ToList();
        var id = await Submissions.AuthorizeAsync(
            context,
            IdOf(form.GetModelName(), $"{spec.Kind}-{suffix}"),
            uses
        );

        await context.Grain<IWorkGrain>(id).SubmitAsync(spec, context.RequestAborted);
        AuditTrail.AddDetail(context, $"kind {spec.Kind}, from the console", $"work/{id}");
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/work/{id}");
    }

    // The page chooses the random part of the ID, so a form that is sent twice starts one run.
    private static async Task<(TrainingForm Form, string Suffix)> ReadAsync(HttpContext context)
    {
        var suffix = $"{(await ConsoleForm.ReadAsync(context))["commandId"]}";
        if (suffix.Length != CommandIdLength || !suffix.All(char.IsAsciiHexDigitLower))
            throw RequestException.Invalid(
                $"commandId: expected {CommandIdLength} hexadecimal digits. Reload the page and try again."
            );

        return (await TrainQuery.ReadAsync(context), suffix);
    }
}
