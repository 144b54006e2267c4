using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparing;
using OrleansMl.Core.Serving.Rows;

namespace OrleansMl.Services.Comparing;

/// <summary>A version that answers rows, and what of its answers is judged.</summary>
internal sealed record ComparedSide(
    ModelVersionId Model,
    DatasetInputs Inputs,
    IReadOnlyList<ComparedOutput> Outputs
);
