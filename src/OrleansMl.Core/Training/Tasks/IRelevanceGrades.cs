namespace OrleansMl.Core.Training.Tasks;

/// <summary>A <see cref="TaskPlan"/> whose target grades the rows of a query against each other, as LambdaRank needs it.</summary>
public interface IRelevanceGrades
{
    /// <summary>The query column.</summary>
    string Query { get; }

    /// <summary>Returns the integer label of a grade.</summary>
    float LevelOf(float grade);

    /// <summary>Returns the gain of each label.</summary>
    IEnumerable<double> Gains();
}
