using System.Text.Json;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Code;

namespace OrleansMl.Console.Tests.Notebooks;

public sealed class NotebookSweep(SweepSite site, Browser browser)
    : PageSweep<NotebookSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("work/{p}.notebook/notebook", "source", "stream", "traceback"),
            new("work/{p}.notebook/notebook/download") { IsDownload = true },
        ];

    public static async Task SeedAsync(SweepProject project)
    {
        var notebook = $$"""
            { "cells": [
              { "cell_type": "markdown", "source": ["[link](javascript:alert(1)) ", {{project.Quoted(
                "markdown"
            )}}] },
              { "cell_type": "code", "source": {{project.Quoted("source")}}, "outputs": [
                { "output_type": "stream", "name": "stdout", "text": {{project.Quoted("stream")}} },
                { "output_type": "display_data", "data": { "text/html": ["<script>alert(1)</script>", {{project.Quoted(
                "html"
            )}}] } },
                { "output_type": "error", "ename": "Error", "evalue": "", "traceback": [{{project.Quoted(
                "traceback"
            )}}] }
              ] }
            ] }
            """;
        var id = $"{project}.notebook";
        var request = JsonSerializer.Serialize(
            new { text = notebook, file = NotebookTasks.ExecutedFile }
        );
        await project.Client.Work.SubmitAsync(
            EchoWork.Kind,
            request,
            id,
            cancellationToken: project.Token
        );
        await project.WaitForTaskAsync(id);
    }
}
