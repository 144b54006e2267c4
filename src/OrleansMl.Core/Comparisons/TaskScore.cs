using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Comparisons;

/// <summary>One row's score and ground truth, for a task whose metrics depend on all rows together.</summary>
internal readonly record struct TaskScore(TableTask Task, float Score, float Target);
